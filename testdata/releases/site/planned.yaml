# Planned and saved, but not applied.
name: planned
vars: {port: 8080}
resources:
  - file:
      - conf: {path: planned.conf, content: "port = ${var.port}\n", mode: "0640"}
      - copy: {path: planned.txt, source: tree/README}
      - later: {path: planned.sh, source: tree/bin/app, require: exec#reload}
  - exec:
      - reload: {provider: shell, command: echo reloaded >>planned.log, refreshonly: true, subscribe: file#conf}

# Converged: an upgrade changes none of this, and restarts nothing.
name: files
vars:
  password: {secret: true, default: correct-horse}
resources:
  - file:
      - etc: {path: out, ensure: directory, mode: "0750"}
      - conf: {path: out/app.conf, content: "port = 8080\n", mode: "0640"}
      - secret: {path: out/app.env, content: "PASSWORD=${var.password}\n", mode: "0600"}
      - copy: {path: out/README, source: tree/README}
      - link: {path: out/current, ensure: link, target: app.conf}
  - provision:
      - web1: {helper: cat reply.json, directory: choria, inventory: {facts: {}}}
  - exec:
      - build: {command: touch built, creates: built}
      - restart:
          provider: shell
          command: echo restarted >>files.log
          refreshonly: true
          subscribe: [file#conf, file#secret, file#copy, file#link, provision#web1, exec#build]

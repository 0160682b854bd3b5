# Stage 1 has purged a file and a link. Stage 2 is a saved plan with a removal, a purge, a fact that
# the plan has read and a fact that waits.
edition: 2
name: late
prune: true
vars: {stage: 1}
facts:
  port: {command: "cut -d ' ' -f 3 conf/app.conf"}
  release: {file: VERSION, require: exec#unpack}
resources:
  - file:
      - dir: {path: conf, ensure: directory, purge: true, notify: exec#reload}
      - app: {path: conf/app.conf, content: "port = 8080\n"}
      - old: {path: old.conf, content: "old\n", notify: exec#reload, when: var.stage == 1}
      - port: {path: port.conf, content: "${host.port} at stage ${var.stage}\n"}
  - exec:
      - unpack: {provider: shell, command: "echo ${var.stage} >VERSION", unless: "grep -qx ${var.stage} VERSION"}
  - file:
      - release: {path: release.conf, content: "release ${host.release}\n", notify: exec#reload}
  - exec:
      - reload: {provider: shell, command: "echo conf/* *.conf >>../late.log", refreshonly: true}

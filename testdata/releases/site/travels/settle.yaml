# The state is in .settle-state, so it travels. Version 2 has replaced app.conf, and pruned old.conf. The private directory has
# the previous content of both files, and the undo command and the check with their secret.
name: travels
prune: true
vars:
  version: 1
  password: {secret: true, required: nonempty}
checks:
  login: {provider: shell, command: 'test "$PASSWORD" = "$(cat expected)"', environment: {PASSWORD: "${var.password}"}, patience: 0}
resources:
  - file:
      - app: {path: app.conf, content: "version ${var.version}\n"}
      - old: {path: old.conf, content: "old\n", when: var.version == 1}
  - exec:
      - deploy:
          provider: shell
          command: echo ${var.version} | tee live >>log
          unless: grep -qsx ${var.version} live
          environment: {PASSWORD: "${var.password}"}
          undo: echo "$PASSWORD" >undone

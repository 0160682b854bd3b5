# Without the file "repaired", one refresh fails and the other is not reached.
name: owed
resources:
  - file:
      - conf: {path: owed.conf, content: "one\n"}
  - exec:
      - reload: {provider: shell, command: test -e repaired && echo reloaded >>owed.log, refreshonly: true, subscribe: file#conf}
      - announce: {provider: shell, command: echo announced >>owed.log, refreshonly: true, subscribe: file#conf, require: exec#reload}

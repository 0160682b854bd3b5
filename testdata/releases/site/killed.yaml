# Without the file "repaired", the first command kills settle halfway.
name: killed
resources:
  - exec:
      - unpack:
          provider: shell
          command: mkdir -p unpacked && if test -e repaired; then echo unpacked >>killed.log; else kill -9 $PPID; fi
          creates: unpacked
      - restart: {provider: shell, command: echo restarted >>killed.log, refreshonly: true, subscribe: exec#unpack}

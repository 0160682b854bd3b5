# The output was edited, and settle was killed during the second start. The edit is still in the directory .settle-aside-….
edition: 3
name: tasks-aside
resources:
  - exec:
      - generate:
          provider: shell
          command: |
            set -e
            test ! -e parser.c || exit 0
            if test -e kills; then rm kills; echo half >parser.c; kill -9 $PPID; exit 1; fi
            cp src/message parser.c
          inputs: src/message
          generates: parser.c

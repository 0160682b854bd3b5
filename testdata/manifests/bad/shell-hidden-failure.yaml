vars: {program: ./private}
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - status: {command: "cd build\nrm -f *.c\necho $?"}
      - codes: {command: "cd build; diff a b", returns: [0, 1]}
      - list: {command: "v=$(cd src; pwd)\n${var.program}\nmake"}
      - early: {command: "v=$(ls | head -1)\ndump | gzip >f"}
      - piped-codes: {command: "dump | gzip >f", returns: [0, 3], sensitive: true}
      - folded:
          command: >
            # keep a copy
            cp data data.bak
      - chain: {command: "cd build && make\nrm -f *.c"}
      - checked: {command: "(cd build; rm -f *.c) || exit 1"}
      # These are valid.
      - tested: {command: "cd build || exit 2; diff a b", returns: [0, 1]}
      - own-shell: {command: "cd build; make; echo $?", shell: [/bin/sh, -c]}
      - exempt: {command: "true", unless: "cd build; make; echo $?", undo: "cd build; make; echo $?"}

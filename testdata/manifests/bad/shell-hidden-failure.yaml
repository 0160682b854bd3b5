vars: {program: ./private}
defaults:
  exec: {provider: shell}
resources:
  - exec:
      - codes: {command: "cd build; diff a b", returns: [0, 1]}
      - list: {command: "date\n${var.program} && make\nmake install"}
      - negated: {command: "! grep -r TODO src\nmake", sensitive: true}
      - reserved: {command: "UID=$(id -u) docker compose up"}
      - folded:
          command: >
            # keep a copy
            cp data data.bak
      - chain: {command: "cd build && make\nrm -f *.c"}
      # These are valid.
      - status: {command: "cd build\nrm -f *.c\necho $?"}
      - early: {command: "v=$(ls | head -1)\ndump | gzip >f"}
      - piped-codes: {command: "dump | gzip >f", returns: [0, 3]}
      - tested: {command: "cd build || exit 2; diff a b", returns: [0, 1]}
      - own-shell: {command: "cd build && make; date", shell: [/bin/sh, -c]}
      - exempt: {command: "true", unless: "cd build && make; date", undo: "cd build && make; date"}

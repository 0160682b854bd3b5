# Version 2 has failed its check, and is held. Its inputs have hidden files.
name: hidden-held
vars: {version: 1}
checks:
  site: {command: grep -qv 2 live, patience: 0}
resources:
  - exec:
      - deploy:
          provider: shell
          command: echo ${var.version} | tee live >>held.log
          inputs: ["src/**", src/.config]
          undo: echo 1 >live

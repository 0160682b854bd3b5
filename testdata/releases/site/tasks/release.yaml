# The releases 1 and 2 were deployed with settle task. Release 2 has failed its check, was rolled back, and is held.
edition: 3
name: tasks-release
vars: {version: 1}
checks:
  smoke: {command: grep -qv 2 live, covers: exec#deploy, patience: 0}
resources:
  - exec:
      - deploy:
          provider: shell
          command: cp live previous && echo ${var.version} >live && cat live >>../tasks-release.log
          on_request: true
          undo: cp previous live
      - lint: {command: "true", on_request: true, unchanged: true}

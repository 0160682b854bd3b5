# settle task configure has left its undo record open, because the reload that the check waits for is still owed.
edition: 3
name: tasks-open
vars: {port: 8080}
defaults:
  exec: {provider: shell}
checks:
  site: {command: grep -q 80 loaded, covers: exec#configure, patience: 0}
resources:
  - exec:
      - configure:
          command: cp app.conf app.conf.previous && echo ${var.port} >app.conf
          unless: grep -qx ${var.port} app.conf
          undo: cp app.conf.previous app.conf
      - reload: {command: cp app.conf loaded, refreshonly: true, subscribe: exec#configure}

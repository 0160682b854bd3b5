# The run with version 2 has undone itself, so that version is held. Before 0.12, the deployment did not get FLAGS.
edition: 3
name: merged-held
vars: {version: 1, flags: static}
checks:
  site: {command: grep -qe 1 -e fixed live, patience: 0}
defaults:
  exec:
    provider: shell
    environment: {FLAGS: "${var.flags}"}
resources:
  - exec:
      - deploy:
          command: echo "$VERSION$FLAGS" | tee live >>held.log
          undo: echo 1 >live
          environment: {VERSION: "${var.version}", PATH: "tools:/usr/bin:/bin"}

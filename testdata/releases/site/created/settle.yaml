# Applied at stages 1 and 2, which left a backup of first.conf. Stage 3 is a saved plan.
name: created
prune: true
vars: {stage: 1}
resources:
  - file:
      - first: {path: first.conf, content: "first\n", mode: "0640", when: var.stage == 1}
      - second: {path: second.conf, content: "second\n", notify: exec#reload, when: var.stage <= 2}
      - directory: {path: third, ensure: directory}
      - third: {path: third/third.conf, content: "third\n"}
      - link: {path: current, ensure: link, target: third, when: var.stage == 3}
  - line:
      - kept: {path: private.conf, line: kept=1}
      - added: {path: private.conf, line: added=1, when: var.stage == 3}
  - exec:
      - reload: {provider: shell, command: echo reloaded >>../created.log, refreshonly: true}

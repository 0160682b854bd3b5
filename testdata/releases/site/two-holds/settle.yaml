# The runs with web=bad and with mail=bad have each undone themselves, so each change has a hold of its own.
edition: 3
name: two-holds
vars:
  web: good
  mail: good
checks:
  web: {command: grep -q good web.conf, patience: 0}
  mail: {command: grep -q good mail.conf, patience: 0}
resources:
  - file:
      - web: {path: web.conf, content: "${var.web}\n"}
      - mail: {path: mail.conf, content: "${var.mail}\n"}

edition: 3
description: writes a greeting
vars:
  text: {required: true}
checks:
  greets: {command: "grep -q ${var.text} /etc/motd", patience: 7s, tries: 3, try_sleep: 2s, passes: 4}
resources:
  - file: [motd: {path: /etc/motd, content: "${var.text}\n"}]

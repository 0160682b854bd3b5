edition: 3
description: writes a greeting
resources:
  - file: [motd: {path: /mnt/copied.motd, content: "hello\n"}]

# settle.yaml is this manifest without most of its access. The account ci existed before.
edition: 3
name: left-open
vars:
  key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX
resources:
  - user:
      - ci: {ssh_keys: ["${var.key}"]}
      - ben: {uid: 4102, groups: [adm], ssh_keys: ["${var.key}"]}
      - deploy: {uid: 4103}
  - authorized_key: [robot: {user: deploy, key: "${var.key}"}]
  - file: [/etc/sudoers.d/ben: {content: "ben ALL=(ALL) ALL\n", mode: "0440"}]
  - line: [tries: {path: /etc/left-open.conf, line: MaxAuthTries 6}]
  - ufw_rule: [database: {port: 5432, protocol: tcp}]

# root has got in through a real sshd. The run without a key has locked root out, so that change is held.
edition: 3
name: access
vars:
  key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX
access:
  admins: [root]
  from: [127.0.0.1]
resources:
  - file:
      - keys: {path: authorized_keys, content: "${var.key}\n"}

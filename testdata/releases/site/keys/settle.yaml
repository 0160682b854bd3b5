# The files sudo and key give access, so they go when they leave the manifest, although it has no `prune`.
name: keys
resources:
  - file:
      - stays: {path: stays.conf, content: "stays\n"}
      - left: {path: left.conf, content: "left\n"}
      - sudo: {path: sudoers.d/ben, content: "ben ALL=(ALL) ALL\n", mode: "0440", parents: true}
      - key: {path: ben/.ssh/authorized_keys, content: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX\n", parents: true}

description: the host name of the machine, now and at boot. Add the name to /etc/hosts with a line
example: |
  - web1: {}
vars:
  ensure: {enum: [present]}
check:
  - that: 'len(var.name) <= 64 && var.name matches "^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?([.][A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*$"'
    message: "a host name has at most 64 letters, digits, hyphens and dots"
program: hostname.sh
undo: true
run_as: root
identity: []

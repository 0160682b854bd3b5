description: |
  a boolean of the SELinux policy, now and at boot

  With ensure: absent, and in pruning, the boolean gets the policy's default again.
example: |
  - httpd_can_network_connect: {value: true}
vars:
  value: {type: bool, description: whether it is on}
check:
  - {that: 'var.name matches "^[A-Za-z][A-Za-z0-9_.-]*$"', message: "the name is that of the boolean, such as httpd_can_network_connect"}
  - {that: 'var.ensure == "absent" || var.value != nil', message: "value is missing: write value: true or value: false"}
program: semanage.sh
undo: true
files: [../shared/semanage.sh, ../shared/store.py, ../shared/system.py]
run_as: root
needs: {programs: semanage}
prune: true
after: [package] # a package may bring its own part of the policy
before: [service]

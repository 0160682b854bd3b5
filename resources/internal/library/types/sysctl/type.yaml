description: a setting of the kernel, now and at boot
example: |
  - vm.swappiness: {value: 10}
vars:
  value: {type: string, pattern: '^[^\n]*$', description: "the value; several numbers are separated by spaces"}
  file:
    type: string
    default: '/etc/sysctl.d/99-settle-${replace(var.name, "/", ".")}.conf'
    pattern: '^/'
    description: the file with its line; by default one of its own in /etc/sysctl.d
  optional: {type: bool, default: false, compare: false, description: "accept that the running kernel has no such setting, as before its module is loaded"}
check:
  - {that: 'var.name matches "^[a-z][a-z0-9_]*([./][A-Za-z0-9_@-]+)+$"', message: "the name is that of the setting, such as net.ipv4.ip_forward"}
  - {that: 'var.ensure == "absent" || var.value != nil', message: "value is missing"}
program: sysctl.sh
run_as: root
identity: [name, file]
prune: true
# Other settings may share a file that the manifest names.
owns: ['${var.file startsWith "/etc/sysctl.d/99-settle-" ? var.file : ""}']
after: ["${var.file}"]

description: a setting of the kernel, now and at boot; a * in the name stands for all keys that have no line of their own
example: |
  - vm.swappiness: {value: 10}
vars:
  value: {type: string, pattern: '^[^\n]*$', description: "the value; several numbers are separated by spaces"}
  file:
    type: string
    default: '/etc/sysctl.d/99-settle-${replace(replace(var.name, "/", "."), "*", "_")}.conf'
    pattern: '^/'
    description: the file with its line; by default one of its own in /etc/sysctl.d. For a setting that ufw resets, name /etc/ufw/sysctl.conf
  optional: {type: bool, default: false, compare: false, description: "accept that the running kernel has no such setting, as before its module is loaded. The setting is then saved for the next boot"}
check:
  - {that: 'var.name matches "^[a-z][a-z0-9_]*([./][A-Za-z0-9_@*-]+)+$"', message: "the name is that of the setting, such as net.ipv4.ip_forward"}
  - {that: 'var.ensure == "absent" || var.value != nil', message: "value is missing"}
program: sysctl.sh
get_many: true
undo: true
files: [../shared/boot-files.sh, ../shared/many.sh]
run_as: root
identity: [name, file]
prune: true
# Other settings may share a file that the manifest names.
owns: ['${var.file startsWith "/etc/sysctl.d/99-settle-" ? var.file : ""}']
after:
  - "${var.file}"
  - kernel_module
  # ufw resets these when it starts.
  - '${var.name matches "^net.*(accept_redirects|accept_source_route|log_martians|rp_filter|icmp_echo_ignore|icmp_ignore_bogus)" || var.file startsWith "/etc/ufw/" ? "ufw" : ""}'
  - '${var.file startsWith "/etc/ufw/" ? "package#ufw" : ""}'
  # The kernel copies these switches to every interface.
  - '${var.name matches "^net.ipv4.conf.(.*.forwarding|(all|[*]).accept_redirects)$" ? "sysctl#net.ipv4.ip_forward" : ""}'
  - '${var.name matches "^net.ipv[46].conf..*.(forwarding|disable_ipv6)$" && !(var.name matches "conf.all[./]") ? regexReplace(var.name, "^net.(ipv.).conf..*[./]", "sysctl#net.$1.conf.all.") : ""}'

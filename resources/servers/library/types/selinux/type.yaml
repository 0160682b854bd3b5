description: |
  the mode of SELinux, now and at boot

  Switching SELinux on or off needs a reboot. A machine on which it was off boots permissive and labels its files, and the next apply makes it enforcing.
  settle does not edit the kernel's command line. If selinux=0 or enforcing= there overrides the mode, the resource is unmet.
example: |
  - enforcing: {}
vars:
  mode: {type: string, default: "${var.name}", description: "enforcing, permissive or disabled; by default the name"}
  force: {type: bool, default: false, compare: false, description: "enforce although the files, the process or the port of sshd have wrong labels, or SELinux is off now"}
  ensure: {enum: [present]}
check:
  - {that: 'var.mode in ["enforcing", "permissive", "disabled"]', message: "mode, or else the name, is enforcing, permissive or disabled"}
program: selinux.sh
undo: true
run_as: root
identity: []
# It enforces after all that a login needs is in place, and stops enforcing before a service starts.
after:
  - package
  - /etc/selinux/config
  - '${var.mode == "enforcing" ? "selinux_boolean" : ""}'
  - '${var.mode == "enforcing" ? "selinux_port" : ""}'
  - '${var.mode == "enforcing" ? "selinux_context" : ""}'
  - '${var.mode == "enforcing" ? "service#sshd" : ""}'
  - '${var.mode == "enforcing" ? "service#ssh" : ""}'
before: ['${var.mode == "enforcing" ? "" : "service"}']

description: a module of the kernel that is loaded now and at boot, or blocked. Kernel settings come after it
example: |
  - br_netfilter: {}
  - nf_conntrack: {options: hashsize=65536}
  - usb-storage: {blocked: true}
vars:
  options:
    type: string
    default: ""
    pattern: '^ *([\w-]+(=([^\s"\\]*|"[^\n"\\]*"))?( +|$))*$'
    description: "its parameters, as NAME=VALUE and separated by spaces. A loaded module gets those that it can change, and is never loaded again for the others"
  blocked: {type: bool, default: false, demand: true, compare: false, description: "nothing may load it. A module that the initramfs loads needs a new initramfs too"}
  unload:
    type: bool
    default: '${var.blocked || var.ensure == "absent"}'
    compare: false
    description: "whether a module that is blocked or absent is unloaded now, which is the default. With false it stays until the next boot"
check:
  - {that: 'var.name matches "^[A-Za-z0-9][A-Za-z0-9_-]*$"', message: "the name is that of the module without .ko, such as br_netfilter"}
  - {that: '!var.blocked || var.options == ""', message: "a blocked module has no options"}
  - {that: '!var.blocked || var.ensure == "present"', message: "give either blocked or ensure: absent, which lifts a block"}
  - {that: '!var.unload || var.blocked || var.ensure == "absent"', message: "unload needs blocked: true or ensure: absent"}
program: module.sh
undo: true
files: [../shared/boot-files.sh]
run_as: root
prune: true
owns:
  - '/etc/modules-load.d/settle-${replace(var.name, "-", "_")}.conf'
  - '/etc/modprobe.d/zz-settle-${replace(var.name, "-", "_")}.conf'
needs:
  programs: '${var.blocked || var.ensure == "absent" ? "" : "modprobe"}'
after: [package#kmod]

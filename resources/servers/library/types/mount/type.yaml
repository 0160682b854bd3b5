description: a file system or swap space, now and in /etc/fstab; the name is the mount point, or for swap the device or file
example: |
  - /srv/data: {source: LABEL=data, fstype: ext4, options: "defaults,noatime"}
  - /var/www: {source: /srv/data/www, options: bind}
  - /swapfile: {fstype: swap}
vars:
  source: {type: string, pattern: '^[^\n-][^\n]*$', description: "a device, UUID=…, LABEL=…, a share, an image, or with bind a directory. Without nofail, settle refuses a source that the next boot would lack: a missing device, a loop device, or a volume that /etc/crypttab does not open. If /etc/fstab has that entry already, it is unmet. settle also refuses to remove the source of an entry, or the mount that contains it"}
  fstype: {type: string, default: auto, pattern: '^[\w.,-]+$', description: "the type of the file system, or swap"}
  options: {type: string, default: defaults, pattern: '^[^\n]+$', description: "the options of mount, separated by commas. Without nofail or noauto, a local file system that fails stops the boot, so settle tries the entry before it writes it. A mount that has more flags than declared, or a tmpfs of another size, is remounted"}
  pass: {type: int, default: 0, description: "the order in which fsck checks it at boot; 0 for never"}
  mounted: {type: bool, default: true, demand: true, compare: false, description: "with false, only /etc/fstab is managed: settle neither mounts nor unmounts it, not even in pruning"}
  unmounted: {type: bool, default: false, demand: true, compare: false, description: "keep the entry in /etc/fstab, and unmount it. A boot still mounts it, unless options has noauto"}
  fstab: {type: bool, default: true, demand: true, compare: false, description: "with false, only the mount is managed: /etc/fstab stays as it is. With true, several entries for the mount point are unmet; a change turns the earlier entries into comments, and a removal deletes them all"}
check:
  - {that: 'var.fstype == "swap" || var.name matches "^(/|(/[^/\\n]+)+)$"', message: "the name is the mount point: an absolute path without a slash at its end"}
  - {that: 'var.fstype == "swap" || var.ensure == "absent" || var.source != nil', message: "source is missing"}
  - {that: 'var.fstype != "swap" || var.source == nil', message: "the name of swap space is its device or file: leave source out"}
  - {that: 'var.fstab || var.mounted && !var.unmounted', message: "with fstab: false there is only the mount to manage: to unmount it, write ensure: absent"}
program: mount.sh
undo: true
run_as: root
prune: true
owns: ['${var.fstype == "swap" ? "" : var.name}']
after: ['${(var.source ?? var.name) startsWith "/" ? var.source ?? var.name : ""}']
needs:
  # A boot fails without them.
  sources:
    - '${var.fstype == "swap" ? var.name : var.source ?? ""}'
    - '${regexFind(var.options, "(?:^|,)(?:credentials|upperdir)=(/[^,]*)") ?? ""}'
    - '${regexFind(var.options, "(?:^|,)lowerdir=(/[^,:]*)") ?? ""}'
    - '${regexFind(var.options, "(?:^|,)workdir=(/[^,]*)") ?? ""}'
  users: '${regexFind(var.options, "(?:^|,)uid=([a-z_][^,]*)") ?? ""}'
  groups: '${regexFind(var.options, "(?:^|,)gid=([a-z_][^,]*)") ?? ""}'

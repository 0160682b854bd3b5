# shellcheck shell=sh disable=SC2154 # mount.sh shares its variables
# Whether the entry will work at boot. systemd ends in emergency mode when a local mount fails.

# is_early_mount: whether systemd mounts it by itself, and only remounts it with the options of fstab.
is_early_mount() {
  case $point in / | /proc | /sys | /dev | /dev/shm | /dev/pts | /run | /run/lock | /sys/fs/cgroup) true ;; *) false ;; esac
}

# is_vital: whether the boot depends on the entry.
is_vital() {
  [ "$table" = /etc/fstab ] && ! is_swap && ! is_early_mount || return
  for option in nofail noauto _netdev x-systemd.automount; do ! has "$options" $option || return; done
  case ${fstype#fuse.} in nfs | nfs4 | cifs | smb3 | smbfs | sshfs | ceph | glusterfs | davfs | lustre | afs | gfs2 | ocfs2) false ;; esac
}

# probe: sets $device to the device or image of the source, and $content to the type of its file system.
# Each is "" if there is none.
probe() {
  device='' content=''
  case $fstype:,$options in fuse*:* | *,offset=*) return 0 ;; esac
  ! is_bind || return 0
  case $source in
  /*) [ ! -e "$source" ] || device=$source ;;
  *=*) device=$(findfs "$source" 2>/dev/null) || : ;;
  esac
  [ -z "$device" ] || content=$(blkid -p -s TYPE -o value "$device" 2>/dev/null) || :
}

# can_mount TYPE: whether the declared fstype mounts a file system of this type.
can_mount() {
  for driver in $fstype; do
    case $1:$driver in
    *:auto | "$driver:$driver" | ext[23]:ext4 | ext3:ext2 | ext4:lustre | vfat:msdos | iso9660:udf | udf:iso9660) return 0 ;;
    nfs*:nfs* | cifs:smb3 | smb3:cifs | ntfs*:*ntfs* | exfat:exfat* | fuse*:fuse*) return 0 ;;
    ext[234]:* | xfs:* | btrfs:* | vfat:* | tmpfs:*) ;;
    *) ! command -v "mount.$driver" >/dev/null || return 0 ;; # a helper may mount it under any name
    esac
  done
  false
}

# check_fstype: refuses an fstype that is not that of the source.
check_fstype() {
  ! is_bind && ! is_swap || return 0
  found=
  if is_mounted_from_source; then
    case $fstype in auto | "$live_fstype") return 0 ;; esac
    found=$live_fstype
  elif [ "$manages_mount" = false ] && ! is_vital; then
    return
  fi
  probe
  found=${content:-$found}
  [ -n "$found" ] && ! can_mount "$found" || return 0
  printf '@refuse=%s has a file system of type %s, not %s: correct fstype or source\n' "$source" "$found" "$fstype"
  printf '@waits=file system %s\n' "$fstype"
}

# doubt TEXT OBJECT: reports why the entry would stop the boot.
doubt() {
  text="the next boot would stop in emergency mode, because $1, or add nofail to options"
  if is_same_source && is_same_options "$stored_options"; then
    printf '@unmet=%s\n' "$text"
  else
    printf '@refuse=%s\n@waits=%s\n' "$text" "$2"
  fi
}

# check_boot: looks for what the entry needs and a boot does not have.
check_boot() {
  is_vital || return 0
  probe
  if [ "$manages_mount" = false ]; then
    case $source in
    /*) [ -e "$source" ] || doubt "$source does not exist: correct source" "path $source" ;;
    *=*) [ -n "$device" ] || doubt "no device has $source: correct source" "device $source" ;;
    esac
    [ ! -f "$point" ] || is_bind || doubt "$point is a file: remove it" "directory $point"
  fi
  for option in $options; do
    case $option in
    x-systemd.requires=/*) return 0 ;;
    x-systemd.requires=*)
      [ ! -d /run/systemd/system ] || [ "$(systemctl show -p LoadState --value -- "${option#*=}")" = loaded ] ||
        doubt "there is no unit ${option#*=}: correct its name" "path /etc/systemd/system/${option#*=}"
      return 0 # that unit may provide the source
      ;;
    esac
  done
  if [ -b "$device" ]; then
    check_layers
  elif [ -f "$source" ] && [ "$(stat -f -c %T "$source")" = tmpfs ]; then
    doubt "$source lies in memory: move it to a disk" "lasting $source"
  fi
}

# check_bind_source: looks for an entry of a bind mount whose source has gone since it was written.
check_bind_source() {
  [ "$manages_mount:$stored_source:$stored_options" = "true:$source:$options" ] && is_bind && is_vital || return 0
  [ -e "$source" ] || doubt "$source does not exist: restore it, set ensure: absent" "path $source"
}

# check_dependents: looks for an entry whose source would go with this file system, such as a bind mount.
check_dependents() {
  [ "$state:$in_fstab" = mounted:true ] && [ "$entries" != 0 ] || return 0
  awk -f "$here/table.awk" -f "$here/dependents.awk" /etc/fstab | while IFS='' read -r other && IFS='' read -r needed; do
    ! printf '%s\n' "${SETTLE_AHEAD-}" | grep -qxF -- "$other" || continue
    # The directory under the mount may have the source too.
    # shellcheck disable=SC2016 # the arguments of that shell
    unshare --mount sh -c 'umount -l "$0" && [ ! -e "$1" ]' "$point" "$needed" 2>/dev/null || continue
    printf '@refuse=the next boot would stop in emergency mode, because /etc/fstab mounts %s at %s: remove or change that mount first\n' "$needed" "$other"
  done
}

# check_layers: looks for a device below the source that was set up by hand, or needs the network.
check_layers() {
  lsblk -s -n -r -o NAME,TYPE,TRAN "$device" 2>/dev/null | while IFS=' ' read -r name kind transport; do
    case $name:$kind:$transport in
    *:loop:*) doubt "/dev/$name is a loop device: give its image as source" "lasting $source" ;;
    zram[0-9]* | ram[0-9]*) doubt "/dev/$name lies in memory: set fstab: false" "lasting $source" ;;
    nbd*:disk:* | rbd*:disk:* | *:iscsi) doubt "/dev/$name needs the network: add _netdev" "lasting $source" ;;
    *:crypt:*)
      grep -qs "^[[:space:]]*${name}[[:space:]]" /etc/crypttab || grep -qE 'luks|cryptdevice' /proc/cmdline ||
        doubt "/etc/crypttab does not open $name: add it there" "path /etc/crypttab"
      ;;
    esac
  done
}

# try_mount OPTIONS: mounts the source where no other process sees it, and unmounts it.
try_mount() {
  trial=$(mktemp -d)
  make_point "$trial/point"
  # In a shared namespace, unmounting a recursive bind would also unmount what lies below its source.
  # shellcheck disable=SC2016 # the arguments of that shell
  run unshare --mount sh -c 'mount "$@" --target "$0" && { umount -R "$0" || :; }' "$trial/point" -t "$fstype" -o "$1" --source "$source" && status=0 || status=$?
  rm -df "$trial/point" "$trial"
  reason=$(printf %s "$reason" | TRIAL=$trial/point awk '
    { at = index($0, ENVIRON["TRIAL"]); print at ? substr($0, 1, at - 1) ENVIRON["SETTLE_PROP_name"] substr($0, at + length(ENVIRON["TRIAL"])) : $0 }')
  return "$status"
}

# try_entry: fails unless an entry works that settle does not mount now. A remount accepts more than a new mount.
try_entry() {
  is_vital || return 0
  if is_mounted_from_source; then
    # A device that is in use can be mounted again only by the same driver, and in the same mode.
    case $live_fstype in fuse*) return 0 ;; esac
    is_bind || has "auto,$live_fstype" "$fstype" || return 0
    if is_bind; then try_mount "$options"; else try_mount "$options,${live_options%%,*}"; fi || fail "$reason"
    return
  fi
  try_mount "$options" || fail "the entry would stop the next boot: $reason"
}

#!/bin/sh
# /etc/fstab changes only after the mount has worked, so that a mistake cannot stop the next boot.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
point=$SETTLE_PROP_name source=${SETTLE_PROP_source-} fstype=$SETTLE_PROP_fstype options=$SETTLE_PROP_options
command -v findmnt >/dev/null || { echo "findmnt is missing: install the package util-linux" >&2 && exit 1; }

escape() { printf '%s\n' "$1" | sed 's/\\/\\134/g; s/ /\\040/g; s/\t/\\011/g; s/^#/\\043/'; }
unescape() { sed 's/\\040/ /g; s/\\011/\t/g; s/\\043/#/g; s/\\134/\\/g'; }
has() { case ,$1, in *,"$2",*) true ;; *) false ;; esac }
is_swap() { [ "$fstype" = swap ]; }
is_bind() { has "$options" bind || has "$options" rbind; }

# fstab PROGRAM: runs awk with "is" true in the lines of this resource.
fstab() {
  KEY=$(escape "$point") awk '{ key = $3 == "swap" ? $1 : $2; if (key != "/") sub(/\/+$/, "", key); is = $1 !~ /^#/ && key == ENVIRON["KEY"] }'"$1" /etc/fstab
}
# shellcheck disable=SC2016 # the fields of awk
read_entry() { fstab 'is { text = "source=" $1 "\nfstype=" $3 "\noptions=" ($4 == "" ? "defaults" : $4) "\npass=" ($6 + 0) } END { printf "%s", text }' | unescape; }
stored() { printf '%s\n' "$entry" | sed -n "s/^$1=//p"; }
live() { findmnt -n -l -v -o "$1" -M "$point" | tail -n 1; }

is_active() {
  if is_swap; then
    device=$(findfs "$point" 2>/dev/null || readlink -f "$point") && cut -d ' ' -f 1 /proc/swaps | grep -qxF "$(escape "$device")"
  else
    findmnt -M "$point" >/dev/null
  fi
}

# has_source: whether what is mounted there comes from the declared source.
has_source() {
  is_swap && return
  if is_bind; then
    [ "$(stat -Lc %d:%i "$source" 2>&1)" = "$(stat -Lc %d:%i "$point")" ]
    return
  fi
  case ,$options in *,subvol=*) subvolume=${options##*subvol=} && subvolume=${subvolume%%,*} && [ "$(live FSROOT)" = "/${subvolume#/}" ] || return ;; esac
  case $fstype:$source in
  fuse*) [ -z "$entry" ] || [ "$(stored source)" = "$source" ] ;; # such a program shows any name that it likes
  *:*[/=:]*) findmnt -M "$point" -S "$source" >/dev/null || { [ -f "$source" ] && losetup -n -O NAME -j "$source" | grep -qxF "$(live SOURCE)"; } ;;
  *) [ "$(live FSTYPE)" = "$fstype" ] ;; # for tmpfs and the like, the source is only a word
  esac
}

# is_writable: whether the mount is to be writable, which is the default where the source allows it.
is_writable() {
  ! has "$options" ro || return
  ! is_bind || [ -w "$source" ] || return
  case $(live FSTYPE) in iso9660 | udf | squashfs | erofs | cramfs) false ;; esac
}

# The kernel rewrites most options, so only these are compared with it.
list_missing_flags() {
  is_swap && return
  now=$(live OPTIONS)
  has "$now" rw || ! is_writable || printf 'rw '
  for flag in ro nosuid nodev noexec noatime; do
    ! has "$options" $flag || has "$now" $flag || printf '%s ' $flag
  done
}

get() {
  if [ -z "$entry" ] && { [ "$SETTLE_PROP_mounted" = false ] || ! is_active; }; then
    echo ensure=absent
    if [ "$SETTLE_PROP_ensure:$SETTLE_PROP_mounted" = present:true ] && [ -d "$point" ] && [ -n "$(ls -A "$point")" ]; then
      printf '@warning=the mount hides the files that are in %s now\n' "$point"
    fi
    return
  fi
  echo ensure=present
  if [ "$SETTLE_PROP_ensure" = absent ]; then
    [ -z "$source" ] || [ -z "$entry" ] || [ "$(stored source)" = "$source" ] || printf '@refuse=/etc/fstab has another source for it: %s\n' "$(stored source)"
    return
  fi
  printf '%s\n' "${entry:-@drift=/etc/fstab has no entry for it}"
  [ -n "$entry" ] || printf '@same=%s\n' source fstype options pass
  if [ "$SETTLE_PROP_mounted" = false ]; then
    return
  elif ! is_active; then
    echo "@drift=it is not mounted"
  elif ! has_source; then
    [ -n "$entry" ] && [ "$(stored source)" != "$source" ] || printf '@drift=%s is mounted there\n' "$(live SOURCE)"
  elif missing=$(list_missing_flags) && [ -n "$missing" ] && [ "$(stored options)" = "$options" ]; then
    echo "@drift=it is mounted without ${missing% }"
  fi
}

mount_at() {
  if [ -f "$source" ] && is_bind; then [ -e "$1" ] || : >"$1"; else mkdir -p "$1"; fi
  # With nofail, mount would succeed without a device.
  mount -t "$fstype" -o "$(printf %s "$options" | sed -E 's/(^|,)nofail(,|$)/\1defaults\2/')" --source "$source" --target "$1"
}

activate() {
  if is_swap; then
    is_active || swapon -o "$options" "$point"
  elif ! is_active; then
    mount_at "$point"
  elif ! has_source; then
    # The old mount stays unless the new one is known to work.
    trial=$(mktemp -d)
    trap 'rm -df "$trial/point" "$trial"' EXIT
    mount_at "$trial/point"
    umount -R "$trial/point"
    umount "$point"
    mount_at "$point"
  elif [ "$(stored options)" != "$options" ] || [ -n "$(list_missing_flags)" ]; then
    # Given both source and target, mount leaves the old options of fstab out.
    mount -o "remount,$(printf %s "$options" | sed 's/\brbind\b/bind/')" --source "$source" --target "$point"
  fi
}

# write_entry LINE: puts the line in the place of the old entry. An empty line removes it.
write_entry() {
  table=$(readlink -f /etc/fstab)
  cp -a "$table" "$table.settle-new"
  export LINE="$1"
  fstab 'BEGIN { line = ENVIRON["LINE"] } !is { print } is && line != "" { print line; line = "" } END { if (line != "") print line }' >"$table.settle-new"
  sync "$table.settle-new"
  mv "$table.settle-new" "$table"
  [ ! -d /run/systemd/system ] || systemctl daemon-reload
}

entry=
[ ! -e /etc/fstab ] || entry=$(read_entry)
case $1 in
get) get ;;
set)
  [ "$SETTLE_PROP_mounted" = false ] || activate
  touch /etc/fstab
  if is_swap; then place="$(escape "$point") none"; else place="$(escape "$source") $(escape "$point")"; fi
  write_entry "$place $fstype $(escape "$options") 0 $SETTLE_PROP_pass"
  ;;
remove)
  [ "$(stored fstype)" != swap ] || fstype=swap
  if [ "$SETTLE_PROP_mounted" = true ] && is_active; then
    if is_swap; then swapoff "$point"; else umount "$point"; fi
  fi
  [ -z "$entry" ] || write_entry ''
  ;;
esac

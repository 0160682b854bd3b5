#!/bin/sh
# /etc/fstab changes only after the mount has worked, so that a mistake cannot stop the next boot.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
# shellcheck source-path=SCRIPTDIR
set -euf
IFS=,
here=${0%/*}
point=$SETTLE_PROP_name source=${SETTLE_PROP_source-} fstype=$SETTLE_PROP_fstype options=$SETTLE_PROP_options
# In an undo, the property lacks the password: see print_stored.
options=${SETTLE_PROP_whole_options-$options}
# The records of 0.3 lack these two properties.
unmounted=${SETTLE_PROP_unmounted-false} in_fstab=${SETTLE_PROP_fstab-true}
if [ "$unmounted" = true ]; then manages_mount=false; else manages_mount=$SETTLE_PROP_mounted; fi
# The kernel respells options, so a mount without fstab has an entry too, in a table that ends with the boot.
if [ "$in_fstab" = true ]; then table=/etc/fstab; else table=/run/settle-mounts; fi
. "$here/options.sh"
. "$here/boot.sh"

fail() { printf '%s\n' "$1" >&2 && exit 1; }
escape() { printf '%s\n' "$1" | sed 's/\\/\\134/g; s/ /\\040/g; s/\t/\\011/g; s/^#/\\043/'; }
is_swap() { [ "$fstype" = swap ]; }
is_bind() { has "$options" bind || has "$options" rbind; }

# run COMMAND…: sets $reason to the messages of a failure, in one line and without mount's hint at dmesg.
run() {
  reason=$("$@" 2>&1) && return
  reason=$(printf '%s\n' "$reason" | awk '!/dmesg\(1\)|^mount: \(hint\)|systemctl daemon-reload/ { $1 = $1; printf "%s%s", blank, $0; blank = " " }')
  false
}

# read_state: reads the entry and the live mount. $state is mounted, unmounted, hidden, or idle for an automount.
read_state() {
  target=$(readlink -m -- "$point")
  if [ -e "$table" ]; then set -- "$table"; else set --; fi
  values=$(TARGET=$target awk -f "$here/table.awk" -f "$here/read.awk" "$@" /proc/self/mountinfo)
  for variable in entries stored_source stored_fstype stored_options stored_pass state covered live_fstype live_source live_root live_flags live_options; do
    IFS='' read -r "${variable?}" || :
  done <<END
$values
END
  [ "$SETTLE_PROP_ensure:$stored_fstype" != absent:swap ] || fstype=swap
  if is_swap; then
    case $point in *=*) target=$(findfs "$point" 2>/dev/null) || : ;; esac
    if cut -d ' ' -f 1 /proc/swaps | grep -qxF -- "$(escape "$target")"; then state=mounted; else state=unmounted; fi
  elif [ "$state:$live_fstype" = mounted:autofs ] && has "$options,$stored_options" x-systemd.automount; then
    state=idle
  fi
  from_source=
}

# has_source: whether what is mounted there comes from the declared source.
has_source() {
  is_swap && return
  if is_bind; then
    # shellcheck disable=SC3013 # every sh has -ef
    [ "$source" -ef "$point" ]
    return
  fi
  case ,$options in *,subvol=*) subvolume=${options##*subvol=} && subvolume=${subvolume%%,*} && [ "$live_root" = "/${subvolume#/}" ] || return ;; esac
  case $fstype:$source in
  fuse*) can_mount "$live_fstype" && { [ "$entries" = 0 ] || is_same_source; } ;; # such a program shows any name that it likes
  *:*[/=:]*) findmnt -M "$point" -S "$source" >/dev/null || { [ -f "$source" ] && losetup -n -O NAME -j "$source" | grep -qxF "$live_source"; } ;;
  *) [ "$live_fstype" = "$fstype" ] ;; # for tmpfs and the like, the source is only a word
  esac
}

is_mounted_from_source() {
  [ -n "$from_source" ] || if [ "$state" = mounted ] && has_source; then from_source=true; else from_source=false; fi
  [ "$from_source" = true ]
}

is_same_source() {
  case ${stored_source%/} in "${source%/}" | "${source%%=*}=\"${source#*=}\"") true ;; *) false ;; esac
}

# print_stored: prints the entry. Reports show it, so a password among its options goes only to an undo.
print_stored() {
  public=$stored_options
  case $public in *pass* | *secret* | *%*)
    public=$(printf '%s\n' "$public" | sed -E 's/(^|,)((pass2?|passwd|password2?|secret)=|user(name)?=[^,%]*%)("[^"]*"|[^,]|,,)*/\1\2***/g')
    ;;
  esac
  printf '%s\n' "source=$stored_source" "fstype=$stored_fstype" "options=$public" "pass=$stored_pass"
  [ "$public" = "$stored_options" ] || printf '@former=whole_options=%s\n' "$stored_options"
}

# print_entry: prints the entry, and accepts other spellings of what is declared.
print_entry() {
  if [ "$entries" = 0 ]; then
    [ "$in_fstab" = false ] || echo '@drift=/etc/fstab has no entry for it'
    printf '@same=%s\n' source fstype options pass
    return
  fi
  print_stored
  ! is_same_source || echo @same=source
  if is_same_options "$stored_options"; then echo @same=options; elif [ "$public" = "$SETTLE_PROP_options" ]; then echo @differs=options; fi
  if is_bind || { [ "$fstype:$stored_fstype" = "auto:$live_fstype" ] && is_mounted_from_source; }; then echo @same=fstype; fi
  [ "$entries" = 1 ] || printf '@unmet=%s has %s entries for it; settle compares the last, and systemd uses the first: delete all but one\n' "$table" "$entries"
}

# list_differences: sets $lacks and $also to the ways in which the options of the live mount differ.
list_differences() {
  compare_flags
  also=${surplus:+with $surplus} lacks=
  for flag in $missing; do
    if [ "$flag" = rw ] || { has "$options" "$flag" && has ro,nosuid,nodev,noexec,noatime "$flag"; }; then
      lacks="$lacks $flag"
    else
      also="${also:+$also and }without $flag"
    fi
  done
  ! has_other_size || also="${also:+$also and }with another size"
}

print_live_drift() {
  case $state in
  unmounted) echo '@drift=it is not mounted' && warn_of_hiding && return ;;
  hidden) echo '@drift=a later mount above it hides it' && return ;;
  idle) return 0 ;;
  esac
  if ! is_mounted_from_source; then
    [ "$entries" != 0 ] && ! is_same_source || printf '@drift=%s is mounted there, and has to be unmounted\n' "$live_source"
    return
  fi
  ! is_swap || return 0
  [ "$entries" = 0 ] || is_same_options "$stored_options" || return 0
  list_differences
  if [ "$in_fstab:$entries" = false:0 ] && ! is_bind; then
    parse "$options" && list_unshown "$specific"
    [ -z "$unshown" ] || echo '@drift=it is mounted with other options'
  fi
  [ -z "$lacks" ] || echo "@drift=it is mounted without$lacks"
  [ -z "$also" ] || echo "@drift=it is mounted $also"
}

warn() { printf '@warning=%s\n' "$1"; }

warn_of_hiding() {
  [ "$manages_mount" = true ] && [ -d "$point" ] && [ -n "$(ls -A "$point")" ] || return 0
  warn "the mount hides the files that are in $point now${covered:+, and the mount at $covered. A declared mount is made again on top}"
}

# check_bind_options: the kernel accepts any word for a bind mount, so a misspelt ro would leave it writable.
check_bind_options() {
  is_bind || return 0
  parse "$options"
  for option in $specific; do
    case $option in *shared | *private | *slave | *unbindable | *=recursive | norelatime | nostrictatime) continue ;; esac
    warn "a bind mount ignores the option \"${option%%=*}\": correct it, or leave it out"
  done
}

# check_swap_name: installers write UUID=… for the device that a manifest may name by its path.
check_swap_name() {
  is_swap && [ "$in_fstab:$entries" = true:0 ] || return 0
  other=$(findmnt --fstab -n -f -o SOURCE -t swap -S "$target" 2>/dev/null) || return 0
  warn "/etc/fstab has this swap space as $other, and that entry stays: use it as the name"
}

exists() {
  case $SETTLE_PROP_mounted:$state in
  true:mounted | true:idle) true ;;
  *) [ "$entries" != 0 ] ;;
  esac
}

# report_former: an undo can declare one entry again, mounted or not. It cannot bring back what was in memory.
report_former() {
  case $entries:$state:$stored_fstype in
  1:hidden:* | [!1]* | 1[!:]*) echo '@lasting=no single entry describes what is mounted there' ;;
  1:mounted:tmpfs | 1:mounted:ramfs)
    [ "$SETTLE_PROP_ensure:$unmounted:$fstype" = "present:false:$stored_fstype" ] || echo '@lasting=it unmounts a file system in memory'
    ;;
  esac
  case $SETTLE_PROP_mounted:$unmounted:$state in
  true:false:unmounted) echo @former=unmounted=true ;;
  *:true:mounted) printf '@former=%s\n' unmounted=false mounted=true ;;
  esac
}

get_absent() {
  check_swap_name
  exists || { echo ensure=absent && return; }
  echo ensure=present
  report_former
  [ "$entries" = 0 ] || { print_stored && echo @former=needs_source=yes; }
  case ${SETTLE_PROP_spare_memory-}:$SETTLE_PROP_mounted:$state:$live_fstype in
  yes:true:mounted:tmpfs | yes:true:mounted:ramfs) [ -z "$(ls -A "$point")" ] || echo '@refuse=it holds files in memory' ;;
  esac
  [ "$target:$SETTLE_PROP_mounted" != /:true ] || echo '@refuse=the root file system cannot be unmounted'
  printf '@leaves=%s\n' "$point"
  check_dependents
  if [ -z "$source" ]; then
    return
  elif [ "$in_fstab" = false ]; then
    [ "$state" != mounted ] || has_source || printf '@refuse=%s is mounted there\n' "$live_source"
  elif [ "$entries" != 0 ]; then
    is_same_source || printf '@refuse=/etc/fstab has another source for it: %s\n' "$stored_source"
  fi
}

get() {
  # In an undo, the source may have gone with a file system that cannot return.
  [ -z "${SETTLE_PROP_needs_source-}" ] || ! is_bind || [ -e "$source" ] || printf '@refuse=%s does not exist\n' "$source"
  check_fstype
  check_bind_options
  check_swap_name
  # What is mounted as its entry says has been checked before.
  [ "$manages_mount:$stored_source:$stored_options" = "true:$source:$options" ] || check_boot
  check_bind_source
  if ! exists; then
    printf '%s\n' ensure=absent @former=spare_memory=yes
    warn_of_hiding
    return
  fi
  echo ensure=present
  report_former
  print_entry
  [ "$stored_source:$stored_options" = "$source:$options" ] || printf '@leaves=%s\n' "$point"
  if [ "$manages_mount" = true ]; then
    print_live_drift
  elif [ "$unmounted:$state" = true:mounted ]; then
    echo '@drift=it is mounted'
  fi
}

make_point() { if [ -f "$source" ] && is_bind; then [ -e "$1" ] || : >"$1"; else mkdir -p "$1"; fi; }

activate() {
  # With nofail, mount would succeed without a device.
  subtract "$options" nofail && strict=${left:-defaults}
  if is_swap; then
    if [ "$state" != mounted ]; then
      run swapon -o "$options" "$point" || fail "$reason"
    elif [ "$entries" != 0 ] && ! is_same_options "$stored_options"; then
      printf '@note=the new options take effect when %s is switched on again\n' "$point"
    fi
  elif is_mounted_from_source; then
    try_entry
    compare_flags
    remount
  else
    if [ "$state" = mounted ] || [ "$state" = idle ]; then
      # The old mount stays unless the new one is known to work.
      try_mount "$strict" || fail "$reason"
      [ "$state" = mounted ] || return 0
      deactivate
    fi
    make_point "$point"
    run mount -t "$fstype" -o "$strict" --source "$source" --target "$point" || fail "$reason"
  fi
}

deactivate() {
  if is_swap; then run swapoff "$point"; else run umount "$point"; fi || fail "$reason"
}

# write_entry LINE: puts the line in the place of the old entry. An empty line removes it.
write_entry() {
  file=$(readlink -f "$table")
  [ -e "$file" ] || if [ "$in_fstab" = true ]; then touch "$file"; else (umask 077 && touch "$file"); fi
  cp -a "$file" "$file.settle-new"
  LINE=$1 awk -f "$here/table.awk" -f "$here/write.awk" "$file" >"$file.settle-new"
  sync "$file.settle-new"
  mv "$file.settle-new" "$file"
  [ "$in_fstab" = false ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload
}

command -v findmnt >/dev/null || fail "findmnt is missing: install the package util-linux"
read_state
case $1:$SETTLE_PROP_ensure in
get:absent) get_absent ;;
get:*) get ;;
set:*)
  if [ "$manages_mount" = true ]; then activate; else try_entry; fi
  [ "$unmounted:$state" != true:mounted ] || deactivate
  if is_swap; then place="$(escape "$point") none"; else place="$(escape "$source") $(escape "$point")"; fi
  write_entry "$place $fstype $(escape "$options") 0 $SETTLE_PROP_pass"
  ;;
remove:*)
  if [ "$SETTLE_PROP_mounted" = true ]; then
    [ "$state" != mounted ] || { deactivate && read_state; }
    [ "$state" != idle ] || deactivate
  fi
  [ "$entries" = 0 ] || write_entry ''
  ;;
esac

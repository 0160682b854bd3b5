#!/bin/sh
# Pruning removes the two files and leaves the module loaded: the record of a loaded module has unload=false.
# shellcheck disable=SC2154,SC3013 # settle sets SETTLE_PROP_*, and every sh has -ef
# shellcheck source-path=SCRIPTDIR/../shared
set -eu
IFS='
'
here=${0%/*} options=$SETTLE_PROP_options blocked=$SETTLE_PROP_blocked unload=$SETTLE_PROP_unload
. "$here/boot-files.sh"
module=$(printf %s "$SETTLE_PROP_name" | tr - _)
# The last value of an option counts, and systemd.conf has some.
list=/etc/modules-load.d/settle-$module.conf conf=/etc/modprobe.d/zz-settle-$module.conf
[ "$SETTLE_PROP_ensure:$blocked" != absent:true ] || unload=false

fail() { printf '%s\n' "$1" >&2 && exit 1; }
is_loaded() { [ -e "/sys/module/$module/initstate" ]; }
has_files() { [ -e "$list" ] || [ -e "$conf" ]; }

is_built_in() {
  ! is_loaded || return
  [ -d "/sys/module/$module" ] || grep -qs "/$(printf %s "$module" | sed 's/_/[-_]/g')\.ko" "/lib/modules/$(uname -r)/modules.builtin"
}

# configuration VERB: see configuration.awk.
configuration() {
  list_boot_files modprobe.d
  # shellcheck disable=SC2086 # a path in each line
  VERB=$1 MODULE=$module OWN=$conf awk -f "$here/configuration.awk" $files </dev/null
}

# check_module: looks at the name and the options before the kernel does, which ignores an unknown option.
check_module() {
  command -v modinfo >/dev/null || fail "modprobe is missing: install the package kmod"
  real=$(modinfo -F name "$module" 2>/dev/null | head -n 1)
  [ -n "$real" ] || is_loaded || fail "the kernel $(uname -r) has no module $SETTLE_PROP_name: correct the name, or install the package that has it"
  if [ -z "$real" ]; then
    printf '@warning=%s is loaded, but modprobe does not find it, so a boot may not load it\n' "$module"
  elif [ "$real" != "$module" ]; then
    printf '@refuse=%s is an alias: write %s\n' "$SETTLE_PROP_name" "$real"
  elif [ -n "$options" ]; then
    PARAMETERS=$(modinfo -p "$module") configuration check
  fi
}

# list_dependents MODULE: prints the module, and the loaded ones that cannot do without it.
list_dependents() {
  echo "$1"
  for holder in "/sys/module/$1/holders"/*; do
    [ ! -e "$holder" ] || list_dependents "${holder##*/}"
  done
}

# check_unload: the kernel lets the driver of an interface go while it is in use.
check_unload() {
  for dependent in $(list_dependents "$module"); do
    for interface in /sys/class/net/*; do
      [ "$interface/device/driver/module" -ef "/sys/module/$dependent" ] || continue
      [ $(($(cat "$interface/flags") & 1)) = 0 ] || printf '@refuse=%s drives the network interface %s: take that down first\n' "$module" "${interface##*/}"
    done
  done
}

# check_fstab: without vfat, for example, a boot fails at /boot/efi and ends in emergency mode.
check_fstab() {
  [ -r /etc/fstab ] || return 0
  for dependent in $(list_dependents "$module"); do
    awk -v fstype="$dependent" -v module="$module" '$1 !~ /^#/ && $3 == fstype && $4 !~ /(^|,)no(fail|auto)(,|$)/ {
      print "@refuse=a boot needs " module " to mount " $2 ": remove that entry from /etc/fstab, or add nofail to its options"
    }' /etc/fstab
  done
}

get_loaded() {
  if is_built_in; then
    [ -z "$options" ] || printf '@refuse=%s is part of the kernel: give its options on the command line of the kernel\n' "$module"
    printf '%s\n' ensure=present @same=options
    [ ! -e "$conf" ] || echo '@drift=it has a configuration without effect'
    return
  fi
  check_module
  loaders=$(list_loaders "$module") differences=$(configuration get)
  [ -n "$loaders" ] || differences="$differences$IFS@drift=a boot does not load it"
  is_loaded || differences="$differences$IFS@drift=it is not loaded"
  # The object is what settle adds, so that pruning removes its files also from a module that was loaded before.
  ensure=present
  case $IFS$differences in *@drift=* | *"${IFS}options="*) has_files || ensure=absent ;; esac
  printf '%s\n' "ensure=$ensure" "$differences"
}

get_blocked() {
  ! is_built_in || printf '@refuse=%s is part of the kernel, and cannot be blocked\n' "$module"
  check_fstab
  answer=$(configuration block)
  if [ -z "$answer" ] || has_files; then echo ensure=present; else echo ensure=absent; fi
  printf '%s\n' @same=options "$answer"
  [ ! -e "$list" ] || echo '@drift=a boot loads it'
  [ "$unload" = false ] || ! is_loaded || echo '@drift=it is loaded'
}

get_absent() {
  if has_files || { [ "$unload" = true ] && is_loaded; }; then echo ensure=present; else echo ensure=absent; fi
  [ "$unload" = true ] || return 0
  ! is_built_in || printf '@refuse=%s is part of the kernel, and cannot be unloaded\n' "$module"
  for loader in $(list_loaders "$module"); do
    [ "$loader" = "$list" ] || printf '@unmet=%s loads %s at boot: remove that line\n' "$loader" "$module"
  done
}

# write_file PATH TEXT: an empty text removes the file.
write_file() {
  [ -n "$2" ] || { rm -f "$1" && return; }
  mkdir -p "${1%/*}"
  printf '%s\n' "$2" >"$1.new"
  chmod 644 "$1.new"
  mv "$1.new" "$1"
}

# rmmod leaves the modules that this one needs, which may be declared.
unload_module() {
  [ "$unload" = true ] && is_loaded || return 0
  reason=$(rmmod "$module" 2>&1) || fail "${reason#rmmod: ERROR: }: stop what uses it, or set unload: false"
}

# load_module: keeps the former configuration unless the module takes the new one.
load_module() {
  if is_built_in; then write_file "$conf" '' && return; fi
  former=$(cat "$conf" 2>/dev/null) || :
  if is_loaded; then
    changes=$(configuration set)
    for change in $changes; do
      case $change in
      @*) printf '%s\n' "$change" ;;
      *) printf '%s\n' "${change#*=}" | tee "/sys/module/$module/parameters/${change%%=*}" >/dev/null ;;
      esac
    done
  fi
  write_file "$conf" "${options:+options $module $options}"
  if ! is_loaded && ! { modprobe "$module" && is_loaded; }; then
    write_file "$conf" "$former"
    fail "the kernel did not load $module: dmesg may say why"
  fi
  write_file "$list" "$module"
}

case $1:$SETTLE_PROP_ensure:$blocked in
get:*)
  echo "@object=$module"
  # An undo only removes the files of a new declaration, as pruning does.
  if has_files || { is_loaded && [ "$unload:$options" != false: ]; }; then echo '@lasting=it changes a module that was loaded or declared'; fi
  [ "$SETTLE_PROP_ensure:$blocked" = present:false ] || [ "$SETTLE_PROP_ensure:$unload" = absent:false ] || check_unload
  if [ "$SETTLE_PROP_ensure" = absent ]; then get_absent; elif [ "$blocked" = true ]; then get_blocked; else get_loaded; fi
  ;;
set:*:false) load_module ;;
set:*:true)
  unload_module
  # blacklist stops only loading by alias and at boot.
  write_file "$conf" "blacklist $module${IFS}install $module /bin/false"
  write_file "$list" ''
  ;;
remove:*)
  unload_module
  rm -f "$list" "$conf"
  ;;
esac

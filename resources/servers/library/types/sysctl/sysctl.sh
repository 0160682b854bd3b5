#!/bin/sh
# The object is the line in the file. The kernel keeps its value when the line goes.
# shellcheck disable=SC2154,SC3013 # settle sets SETTLE_PROP_*, and every sh has -ef
# shellcheck source-path=SCRIPTDIR/../shared
set -eu
IFS='
'
here=${0%/*}
. "$here/boot-files.sh"
. "$here/many.sh"

# read_declaration: sets $setting to the path of the name, which may be a pattern.
read_declaration() {
  name=$SETTLE_PROP_name file=$SETTLE_PROP_file former_value=${SETTLE_PROP_value-}
  # The kernel takes only numbers for a switch.
  case ${SETTLE_PROP_value-} in
  [Tt]rue | [Yy]es) SETTLE_PROP_value=1 ;;
  [Ff]alse | [Nn]o) SETTLE_PROP_value=0 ;;
  esac
  # As in sysctl.d(5): after a first dot, a slash stands for a dot in the name of an interface.
  setting=/proc/sys/$name
  case ${name%%/*}:$name in
  *.*:*/*) setting=/proc/sys/$(printf %s "$name" | tr ./ /.) ;;
  *.*:*) while [ "${setting#*.}" != "$setting" ]; do setting=${setting%%.*}/${setting#*.}; done ;;
  esac
}

report_unmet() { printf '@unmet=%s\n' "$1"; }

# find_settings: sets $existing to the paths that the name stands for, and $readable to those that have a value.
find_settings() {
  existing='' readable='' unset_secret=false
  for path in $setting; do
    [ -f "$path" ] || continue
    existing=$existing$path$IFS
    # A setting such as route.flush can only be written.
    [ -r "$path" ] || continue
    # Reading stable_secret fails until it is set, which would end awk.
    case $path in */stable_secret) cat "$path" >/dev/null 2>&1 || { unset_secret=true && continue; } ;; esac
    readable=$readable$path$IFS
  done
}

# find_ufw_file: sets $ufw_file to the settings that an enabled ufw loads after all others.
find_ufw_file() {
  ufw_file=
  [ -r /etc/default/ufw ] && [ -r /etc/ufw/ufw.conf ] || return 0
  # shellcheck source=/dev/null # ufw reads them in the same way
  ufw_file=$(set +eu && . /etc/default/ufw && . /etc/ufw/ufw.conf && case $ENABLED in yes | YES) printf %s "$IPT_SYSCTL" ;; esac) || :
  [ -f "$ufw_file" ] || ufw_file=
}

# find_files: completes $files, those of a boot, and sets $own to the name under which it reads the declared file, or "".
find_files() {
  own=
  for other in $files $ufw_file; do
    [ ! "$other" -ef "$file" ] || own=$other
  done
  case ${file%/*}:${file##*/} in *:.*) ;; /etc/sysctl.d:*.conf | /run/sysctl.d:*.conf | /usr/local/lib/sysctl.d:*.conf | /usr/lib/sysctl.d:*.conf | /lib/sysctl.d:*.conf) own=$file ;; esac
  [ "$file" != /etc/sysctl.conf ] || [ -z "$own" ] || own=$file
  # Under the name of a link, the declared file would come later than itself.
  [ "$own" = /etc/sysctl.conf ] || [ ! "$own" -ef /etc/sysctl.conf ] || return 0
  [ ! -r /etc/sysctl.conf ] || files=$files/etc/sysctl.conf$IFS
}

# compare VERB: see compare.awk.
compare() {
  # shellcheck disable=SC2086 # a path in each line
  VERB=$1 OWN=${own:-$file} LAST=/etc/sysctl.conf$IFS$ufw_file SETTINGS=$readable awk -f "$here/lines.awk" -f "$here/compare.awk" $files $ufw_file </dev/null
}

check_file() {
  [ -z "$own" ] || return 0
  case $file in
  */sysctl.d/*.conf | /etc/ufw/sysctl.conf) ;;
  */sysctl.d/*)
    printf '@refuse=a boot does not read %s: end its name with .conf\n' "$file"
    return
    ;;
  /etc/sysctl.conf) [ -d /run/systemd/system ] || return 0 ;; # other systems run sysctl --system
  esac
  report_unmet "a boot does not read $file: leave file out, or name a file in /etc/sysctl.d"
}

# find_module: sets $module to the one that brings the setting, or "".
find_module() {
  case ${setting#/proc/sys/} in
  net/netfilter/nf_conntrack* | net/nf_conntrack_max) module=nf_conntrack ;;
  net/bridge/*) module=br_netfilter ;;
  net/ipv4/vs/*) module=ip_vs ;;
  net/mpls/*) module=mpls_router ;;
  net/sctp/*) module=sctp ;;
  net/rds/*) module=rds ;;
  net/tipc/*) module=tipc ;;
  sunrpc/*) module=sunrpc ;;
  fs/nfs/n[ls]m_*) module=lockd ;;
  fs/nfs/*) module=nfs ;;
  *) module= ;;
  esac
}

# is_loaded_at_boot MODULE: whether a boot loads it, or one that depends on it, before the settings.
is_loaded_at_boot() {
  [ -z "$(list_loaders "$1")" ] || return 0
  for holder in "/sys/module/$1/holders"/*; do
    [ ! -e "$holder" ] || ! is_loaded_at_boot "${holder##*/}" || return 0
  done
  false
}

check_module() {
  [ -n "$module" ] && [ ! -e /run/systemd/container ] || return 0
  [ -z "$existing" ] || [ -e "/sys/module/$module/initstate" ] || return 0 # it is part of the kernel
  ! is_loaded_at_boot $module || return 0
  # A rule of udev or modprobe may load the settings together with the module.
  ! grep -qsE "$module.*sysctl" /etc/udev/rules.d/*.rules /usr/lib/udev/rules.d/*.rules /etc/modprobe.d/*.conf /usr/lib/modprobe.d/*.conf || return 0
  report_unmet "a boot loses $name, because it sets it before the module $module is loaded: declare kernel_module: [$module: {}]"
}

get() {
  printf '@object=%s %s\n' "$setting" "$(readlink -m "$file")"
  [ "$SETTLE_PROP_ensure" = present ] || { compare absent && return; }
  find_module
  if [ -z "$existing" ] && [ "$SETTLE_PROP_optional" = false ]; then
    if [ -n "$module" ]; then advice="kernel_module: [$module: {}]"; else advice="its kernel_module"; fi
    echo "the kernel has no setting $name: correct the name, declare $advice, or set optional: true" >&2
    exit 1
  fi
  compare get
  [ $unset_secret = false ] || echo '@drift=the kernel has no value'
  check_file
  check_module
}

# write_lines TEXT: puts the text in the place of the old lines. An empty text removes them.
write_lines() {
  file=$(readlink -m "$file")
  mkdir -p "${file%/*}"
  if [ -e "$file" ]; then cp -a "$file" "$file.settle-new" && old=$file; else old=/dev/null; fi
  TEXT=$1 awk -f "$here/lines.awk" -f "$here/write.awk" "$old" >"$file.settle-new"
  mv "$file.settle-new" "$file"
  case $file in /etc/sysctl.d/99-settle-*) [ -s "$file" ] || rm "$file" ;; esac
}

# give_back VERB: an undo has the former line, and apart from it "PATH VALUE" for what the kernel had.
give_back() {
  case $1 in
  get) compare absent ;;
  set) write_lines "${SETTLE_PROP_remark:+$SETTLE_PROP_remark$IFS}$name = $former_value" ;;
  remove) write_lines '' ;;
  esac
  printf '%s\n' "$SETTLE_PROP_kernel" | while IFS=' ' read -r path value; do
    [ -f "$path" ] || continue
    [ "$(awk '{ $1 = $1; printf "%s%s", (NR > 1 ? " " : ""), $0 }' "$path")" != "$value" ] || continue
    if [ "$1" = get ]; then echo "@drift=the kernel had $value"; else printf '%s\n' "$value" | tee "$path" >/dev/null; fi
  done
}

look() {
  read_declaration
  find_settings
  find_files
}

look_and_get() { look; get; }
each() { answer "$1" look_and_get; }

find_ufw_file
list_boot_files sysctl.d
[ "$1" != get_many ] || { eval "$SETTLE_EACH"; exit; }
look
[ -z "${SETTLE_PROP_kernel+set}" ] || { give_back "$1"; exit; }
case $1 in
get) get ;;
set)
  # The kernel comes first, so that a value that it refuses is not stored.
  case $name in *\**) existing=$(compare set) ;; esac
  for path in $existing; do printf '%s\n' "$SETTLE_PROP_value" | tee "$path" >/dev/null; done
  find_settings
  remark=$(compare show)
  write_lines "${remark:+$remark$IFS}$name = $SETTLE_PROP_value"
  ;;
remove) write_lines '' ;;
esac

#!/bin/sh
# An undo passes the former mode of the kernel as running, and as marked whether the next boot was to label all files.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
config=/etc/selinux/config mark=/.autorelabel mode=$SETTLE_PROP_mode

refuse() { printf '@refuse=%s\n' "$1" && exit; }

# read_state: sets $now, $boot, $policy and $marked. As in libselinux, the first valid mode of the file counts.
read_state() {
  now=disabled boot='' policy=targeted marked=false
  case $(getenforce 2>/dev/null || :) in Enforcing) now=enforcing ;; Permissive) now=permissive ;; esac
  [ ! -e $mark ] || marked=true
  [ ! -e $config ] || eval "$(awk '{ line = tolower($0) }
    /^SELINUX=/ && !found && match(line, /^selinux=[ \t]*(enforcing|permissive|disabled)/) { found = 1; line = substr(line, 9, RLENGTH - 8); gsub(/[ \t]/, "", line); print "boot=" line }
    line ~ /^[ \t]*selinuxtype=/ { sub(/^[^=]*=[ \t]*/, ""); sub(/[^A-Za-z0-9_.-].*/, ""); print "policy=" $0 }' $config)"
  # Without a valid mode, a boot loads the policy if there is one.
  [ -n "$boot" ] || if has_policy; then boot=permissive; else boot=disabled; fi
}

has_policy() { set -- "/etc/selinux/$policy/policy"/policy.* && [ -s "$1" ]; }

# choose: sets $next_now, $next_boot and $next_marked. Files that were made while SELinux was off have no label, so a boot that enforces could fail.
choose() {
  next_now=${SETTLE_PROP_running-$mode} next_boot=$mode next_marked=${SETTLE_PROP_marked-$marked}
  [ "$next_now" != disabled ] || next_now=permissive
  [ $now = disabled ] || return 0
  next_now=disabled
  [ "$mode" != disabled ] && [ -z "${SETTLE_PROP_running-}" ] || return 0
  next_marked=true
  [ "$SETTLE_PROP_force" = true ] || next_boot=permissive
}

check_labels() {
  set -- / /etc /etc/passwd /etc/shadow /etc/pam.d/sshd /etc/ssh/sshd_config /etc/ssh/ssh_host_*_key /usr/sbin/sshd /usr/bin/bash /usr/bin/sudo /usr/lib/systemd/systemd
  while IFS=: read -r _ _ _ _ _ home _; do
    [ ! -e "$home/.ssh/authorized_keys" ] || set -- "$@" "$home" "$home/.ssh" "$home/.ssh/authorized_keys"
  done </etc/passwd
  wrong=$(restorecon -inv "$@" | sed -n 's/^Would relabel \(.*\) from .*/\1/p' | head -n 1)
  [ -z "$wrong" ] || refuse "$wrong has a wrong label, so enforcing could end logins: run restorecon -R on it, or set force: true"
}

check_sshd() {
  store=$(sed -n 's/^[[:space:]]*store-root[[:space:]]*=[[:space:]]*//p' /etc/selinux/semanage.conf 2>/dev/null || :)
  for listener in $(ss -Hltnp 2>/dev/null | sed -n 's/^[^:]* [^ ]*:\([0-9][0-9]*\) .*"sshd",pid=\([0-9]*\).*/\1:\2/p'); do
    port=${listener%:*} pid=${listener#*:}
    grep -qa -e /sshd -e listener "/proc/$pid/cmdline" || continue # a session only forwards ports
    grep -qa :sshd_t "/proc/$pid/attr/current" || refuse "sshd does not run as sshd_t, so enforcing could end logins: restart it, or set force: true"
    [ "$port" = 22 ] || awk -v port="$port" '$2 == "tcp" && /:ssh_port_t/ { n = split($3, ends, "-"); if (ends[1] <= port + 0 && port + 0 <= ends[n]) found = 1 } END { exit !found }' \
      "${store:-/var/lib/selinux}/$policy/active/ports.local" 2>/dev/null ||
      refuse "sshd could not listen on port $port again: declare selinux_port: [$port: {setype: ssh_port_t}], or set force: true"
  done
}

check_enforcing() {
  [ "$SETTLE_PROP_force" = false ] && [ -z "${SETTLE_PROP_running-}" ] || return 0
  [ $marked = false ] || refuse "$mark says that the files still need their labels: reboot first, or set force: true"
  check_labels
  check_sshd
}

# read_command_line: sets $forced and $is_off to what overrides the file.
read_command_line() {
  forced='' is_off=false
  read -r line </proc/cmdline
  set -f
  for word in $line; do
    case $word in enforcing=0) forced=permissive ;; enforcing=1) forced=enforcing ;; selinux=0) is_off=true ;; selinux=1) is_off=false ;; esac
  done
  set +f
}

# has_booted_with_config: whether the last boot has read the present file, so that another reboot will not start SELinux.
has_booted_with_config() { [ -e $config ] && [ "$(stat -L -c %Y $config)" -lt "$(sed -n 's/^btime //p' /proc/stat)" ]; }

# report_boot: says what is left for a reboot.
report_boot() {
  if [ "$mode" = disabled ]; then
    [ $now = disabled ] || echo '@note=SELinux stays permissive until the next boot'
  elif [ $now = disabled ]; then
    if [ "$mode" = enforcing ]; then kind=warning; else kind=note; fi
    [ "$next_boot" = "$mode" ] && later='' || later='; the apply after that makes it enforcing'
    echo "@$kind=SELinux is off until a reboot, which labels all files and may take long$later"
    if [ $is_off = true ]; then
      echo "@unmet=the kernel's command line has selinux=0, which keeps SELinux off: remove it, as with grubby --update-kernel ALL --remove-args selinux"
    elif [ "$boot" != disabled ] && ! grep -qw selinuxfs /proc/filesystems; then
      if has_booted_with_config; then kind=unmet; else kind=note; fi
      echo "@$kind=this kernel has not started SELinux: on Debian, its command line needs security=selinux"
    fi
  elif [ -n "$forced" ] && [ $forced != "$mode" ]; then
    echo "@unmet=the command line of this boot makes SELinux $forced whatever $config says: remove enforcing= from the boot loader's entry"
  fi
}

get() {
  printf '%s\n' ensure=present @same=name @gate= "@former=mode=$boot" "@former=running=$now" "@former=marked=$marked"
  # A machine that is to enforce does not boot without its policy.
  [ "$mode" = disabled ] || has_policy ||
    { echo @waits=policy && refuse "SELinux has no policy in /etc/selinux/$policy: install the package selinux-policy-targeted, or on Debian selinux-policy-default"; }
  if [ $now = disabled ] && [ "$boot" = disabled ] && [ "$mode" != disabled ] && [ "$forced" = enforcing ] && [ "$SETTLE_PROP_force" = false ]; then
    refuse "the kernel's command line has enforcing=1, so the next boot would enforce before the files have labels: remove it, or set force: true"
  fi
  if [ $now = permissive ] && { [ "$next_now" = enforcing ] || [ "$next_boot" = enforcing ]; }; then check_enforcing; fi
  if [ "$next_boot" = "$boot" ]; then
    echo @same=mode
  elif [ "$next_boot" = "$mode" ]; then
    echo "mode=$boot"
  else
    printf '%s\n' @same=mode "@drift=the next boot has to be permissive, not $boot"
  fi
  [ "$next_now" = $now ] || echo "@drift=it is $now now"
  case $marked:$next_marked in false:true) echo "@drift=the next boot has to label the files" ;; true:false) echo "@drift=$mark was not there" ;; esac
  [ -n "${SETTLE_PROP_running-}" ] || report_boot
}

write_config() {
  file=$(readlink -m $config)
  if [ -e "$file" ]; then cp -a "$file" "$file.settle-new" && old=$file; else old=/dev/null; fi
  awk -v line="SELINUX=$next_boot" '!/^SELINUX=/ { print; next } !done { print line; done = 1 } END { if (!done) print line }' "$old" >"$file.settle-new"
  sync "$file.settle-new"
  mv "$file.settle-new" "$file"
}

change() {
  # The mark comes before the mode that needs it. -F also resets the labels that restorecon would leave.
  [ "$next_marked" = $marked ] || [ $marked = true ] || echo -F >$mark
  [ "$next_now" = $now ] || setenforce "$next_now"
  [ "$next_boot" = "$boot" ] || write_config
  [ "$next_marked" = true ] || rm -f $mark
}

read_state
read_command_line
choose
if [ "$1" = get ]; then get; else change; fi

#!/bin/sh
# The kernel has the name for now, and /etc/hostname for the boot. systemd reads both when asked.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
name=$SETTLE_PROP_name

case $1 in
get)
  now=$(uname -n) stored=
  [ ! -f /etc/hostname ] || stored=$(awk '!/^[ \t]*#/ && NF { print $1; exit }' /etc/hostname)
  printf 'ensure=present\nname=%s\n' "$now"
  [ "$stored" = "$now" ] || printf '@former=stored=%s\n' "$stored"
  [ "$stored" = "${SETTLE_PROP_stored-$name}" ] || [ "$stored" = "${SETTLE_PROP_stored-$now}" ] || printf '@drift=/etc/hostname has %s\n' "${stored:-no name}"
  ;;
set)
  # The kernel comes first: where a container forbids the change, the file stays as it is.
  if command -v hostname >/dev/null; then hostname "$name"; else echo "$name" >/proc/sys/kernel/hostname; fi
  echo "${SETTLE_PROP_stored-$name}" >/etc/hostname
  ;;
esac

#!/bin/sh
# The link /etc/localtime is the setting. systemd watches it, so timedatectl is not needed.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
zone=$SETTLE_PROP_name zones=/usr/share/zoneinfo

get() {
  [ -d $zones/Europe ] || { echo "$zones has no zones: install the package tzdata" >&2 && exit 1; }
  if [ ! -f "$zones/$zone" ] || [ "$(head -c 4 "$zones/$zone")" != TZif ]; then
    near=$(cd $zones && find -L [A-Z]* -iname "${zone##*/}" ! -type d | sort | head -n 1)
    echo "@refuse=$zones has no zone $zone${near:+: did you mean $near?}"
    return
  fi
  echo ensure=present
  if link=$(readlink /etc/localtime); then
    case ${link##*zoneinfo/} in
    "Etc/$zone" | "${zone#Etc/}") echo @same=name ;; # installers write Etc/UTC, and timedatectl UTC
    *) printf 'name=%s\n' "${link##*zoneinfo/}" ;;
    esac
  elif cmp -s /etc/localtime "$zones/$zone"; then
    echo @same=name
  else
    printf '%s\n' name=unknown '@lasting=/etc/localtime is no link to a zone'
  fi
  # Debian's tools and Java also read this file.
  if [ -f /etc/timezone ] && [ "$(cat /etc/timezone)" != "$zone" ] && [ "${link##*zoneinfo/}" != "$(cat /etc/timezone)" ]; then
    printf '@drift=/etc/timezone has %s\n' "$(head -n 1 /etc/timezone)"
  fi
}

case $1 in
get) get ;;
set)
  ln -sfn "$zones/$zone" /etc/.localtime.settle-new
  mv -T /etc/.localtime.settle-new /etc/localtime
  ! command -v restorecon >/dev/null || restorecon /etc/localtime # SELinux has labelled the link by its former name
  [ ! -f /etc/timezone ] || echo "$zone" >/etc/timezone
  ;;
esac

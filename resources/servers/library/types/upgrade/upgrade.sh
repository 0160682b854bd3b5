#!/bin/sh
# The upgrade is due when a simulation of it changes something, so an update that is kept back or phased is not.
# apt.sh and dnf.sh each have prepare, list_changes, lacks_index and upgrade.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
exec </dev/null
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() { printf '%s\n' "$1" >&2 && exit 1; }

# fits VERSION PATTERN
# shellcheck disable=SC2254 # it is a pattern
fits() { case $1 in $2) true ;; *) false ;; esac }

# patiently COMMAND… repeats a command for five minutes while another package manager has a lock.
patiently() {
  for second in $(seq 300); do
    rm -f "$work/failed"
    { "$@" 2>&1 || : >"$work/failed"; } | tee "$work/said"
    [ -e "$work/failed" ] || return 0
    grep -qE 'Could not get lock|locked by .* process|already locked by|Failed to obtain rpm transaction lock' "$work/said" || break
    [ "$second" != 1 ] || echo 'waiting for another package manager'
    sleep 1
  done
  fail "$(find_error "$work/said")"
}

find_error() { grep -m 1 -E '^(E:|Error|dpkg: error)' "$1" || tail -n 1 "$1"; }

report_reboot() {
  eval "$(sed -n '/^ *list_reboot_causes() {$/,/^ *}$/p' "${0%/*}/type.yaml")"
  causes=$(list_reboot_causes "$SETTLE_PROP_provider" | sort -u | paste -sd ' ')
  [ -z "$causes" ] || echo "@note=a reboot is needed for $causes"
}

# refuse_removals: a package resource would install its package again. dnf removes only the oldest of several kernels.
refuse_removals() {
  awk '
    BEGIN { for (n = split(ENVIRON["SETTLE_PINS"], pins, "\n"); n; n--) if (sub(/=.+/, "", pins[n])) declared[pins[n]] = 1 }
    $1 == "-" && declared[$2] && $2 !~ /^kernel(-|$)/ {
      print "@refuse=it would remove " $2 ", which the manifest declares: drop that package, or set removals and autoremove to false"
      print "@waits=package " $2 # its resource may mark it as wanted
    }' "$work/changes"
}

# describe_age SECONDS
describe_age() {
  if [ "$1" -ge 172800 ]; then
    echo "$(($1 / 86400)) days"
  elif [ "$1" -ge 7200 ]; then
    echo "$(($1 / 3600)) hours"
  else
    echo "$(($1 / 60)) minutes"
  fi
}

# report_index reads the files that the command in type.yaml leaves. An old index without a failure is no alert: the next apply updates it.
report_index() {
  case $SETTLE_PROP_update in
  never) return ;;
  *d) unit=86400 ;;
  *h) unit=3600 ;;
  *m) unit=60 ;;
  esac
  record=/var/cache/settle-$SETTLE_PROP_provider
  stamp=$record-updated event='last succeeded' limit=$((2 * ${SETTLE_PROP_update%?} * unit))
  [ -e "$stamp" ] || stamp=$record-pending event='first failed'
  [ -e "$stamp" ] || return 0
  age=$(($(date +%s) - $(stat -c %Y "$stamp")))
  echo "@metric=index_age_seconds=$age"
  [ -e "$record-pending" ] || return 0
  if [ "$age" -ge "$limit" ]; then
    kind=unmet
  elif [ "$stamp" = "$record-pending" ]; then
    kind=alert # nobody knows how old the index is
  else
    return 0
  fi
  echo "@$kind=the update of the package index fails, and $event $(describe_age "$age") ago, so upgrades may be missing: $update shows the cause"
}

report_changes() {
  prepare
  list_changes >"$work/changes"
  awk '
    /^@/ { print; next }
    { n++; print "@diff=" $0 }
    END { if (n) print "@drift=" n (n == 1 ? " package" : " packages") }' "$work/changes"
  refuse_removals
}

case $SETTLE_PROP_provider in
apt) tool=apt-get update='apt-get update' ;;
dnf) tool=dnf update='dnf --refresh makecache' ;;
esac
command -v "$tool" >/dev/null || fail "$tool is missing: upgrade works with apt and dnf"
# shellcheck source=/dev/null
. "${0%/*}/$SETTLE_PROP_provider.sh"

case $1 in
get)
  printf 'ensure=present\n@same=name\n'
  [ -z "${SETTLE_SECOND_LOOK-}" ] || exit 0 # a later removal or a newer index brings new work, and undoes none
  set +e # in a condition, the shell would ignore set -e inside of the function too
  (set -e && report_changes) 2>"$work/errors"
  status=$?
  set -e
  if [ "$SETTLE_PROP_update" != never ] && lacks_index; then
    echo '@unknown=known after the index is updated'
    [ "$status" = 0 ] || echo "@refuse=$(tail -n 1 "$work/errors")"
  elif [ "$status" != 0 ]; then
    fail "$(cat "$work/errors")"
  fi
  report_index
  report_reboot
  ;;
set) upgrade ;;
esac

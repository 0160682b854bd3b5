#!/bin/sh
# The alerts for the updates and the clock. $1 names the question.
# On a fault, the script prints what to do, and exits 1.
set -eu
export LC_ALL=C
codename=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)

fail() {
  echo "$*"
  exit 1
}

index_is_recent() {
  minutes=$((36 * 60))
  # The stamp is missing until the first update after the role was applied. The role's own file counts until then.
  find /var/lib/apt/periodic/update-success-stamp /etc/apt/apt.conf.d/90baseline -mmin "-$minutes" 2>/dev/null |
    grep -q .
}

# has_expired FILE tests a Release file of apt.
has_expired() {
  valid_until=$(sed -n 's/^Valid-Until: //p' "$1")
  [ -n "$valid_until" ] || return 1
  [ "$(date -d "$valid_until" +%s)" -le "$(date +%s)" ]
}

test_index() {
  release=$(grep -lsxE "(Codename|Suite): $codename-security" /var/lib/apt/lists/*Release | head -n 1)
  if [ -z "$release" ]; then
    fail "apt has no index of security updates for $codename; see its sources, and apt-get update"
  fi
  if ! index_is_recent; then
    fail "the index of packages is not updated; see apt-get update"
  fi
  if has_expired "$release"; then
    fail "the index of security updates has expired; see apt-get update"
  fi
}

test_updates_are_on() {
  for key in Enable Update-Package-Lists Unattended-Upgrade; do
    case $(apt-config shell value "APT::Periodic::$key") in
    "" | *"'0'") fail "automatic updates are off; see grep -r APT::Periodic::$key /etc/apt" ;;
    esac
  done
}

# list_upgrades RELEASE prints a line "PACKAGE/RELEASE VERSION …" for each upgrade.
# It prefers the given release, even over a pin.
list_upgrades() {
  apt -o "APT::Default-Release=$1" list --upgradable 2>/dev/null
}

test_no_update_waits() {
  upgradable=$(list_upgrades "" | cut -sd/ -f1) # without what a pin holds back
  [ -n "$upgradable" ] || return 0
  # In that list, the newer version of a point release hides a security update.
  security=$(list_upgrades "$codename-security" | sed -n 's|/[^ ]*-security[ ,].*||p')
  waiting=$(echo "$security" | grep -xF "$upgradable" | head -n 5 | xargs)
  if [ -n "$waiting" ]; then
    fail "security updates are not installed, as for $waiting; see unattended-upgrade --dry-run -d"
  fi
}

test_reboot() {
  if [ -e /run/reboot-required ]; then
    fail "an update needs a reboot"
  fi
}

test_clock() {
  if systemd-detect-virt -qc; then
    return 0 # a container has the clock of its host
  fi
  if [ "$(timedatectl show --value -p NTPSynchronized)" = no ]; then
    fail "the clock is not synchronised; see timedatectl"
  fi
}

case $1 in
index) test_index ;;
updates)
  test_updates_are_on
  test_no_update_waits
  ;;
reboot) test_reboot ;;
clock) test_clock ;;
*) fail "unknown question: $1" ;;
esac

#!/bin/sh
# Tries what the SELinux types do to a running kernel. Run it as root, with settle on PATH, on a disposable machine that enforces.
#
#   touch /etc/settle-disposable; sh selinux.sh [mode] [boolean] [context]
set -eu
[ -e /etc/settle-disposable ] || { echo "this changes the machine: see the head of $0" >&2 && exit 64; }
cd "$(mktemp -d)"
export NO_COLOR=1 SETTLE_STATE_DIR="$PWD/state"
trap 'setenforce 1' EXIT

applies() { printf 'resources: [%s]\n' "$1" >settle.yaml && settle apply --prune; }
is_mode() { getenforce | grep -ix "$1" && grep -x "SELINUX=$2" /etc/selinux/config; }
is_type() { stat -c %C "$1" | grep ":$2:"; }

try_mode() {
  applies 'selinux: [enforcing: {}]'
  applies 'selinux: [disabled: {}]'
  is_mode permissive disabled
  settle undo --yes
  is_mode enforcing enforcing
  setenforce 0
  chcon -t var_t /etc/ssh/sshd_config
  applies 'selinux: [enforcing: {}]' >output || :
  restorecon /etc/ssh/sshd_config
  grep 'sshd_config has a wrong label' output
  applies 'selinux: [enforcing: {}]'
  is_mode enforcing enforcing
}

try_boolean() {
  applies 'selinux_boolean: [httpd_can_network_relay: {value: true}]'
  getsebool httpd_can_network_relay | grep ' on$'
  applies ''
  getsebool httpd_can_network_relay | grep ' off$'
}

# restorecon leaves a customizable type such as public_content_t, unless it is forced.
try_context() {
  mkdir -p /srv/trial && touch '/srv/trial/a b' /srv/trial-not
  applies 'selinux_context: ["/srv/trial(/.*)?": {setype: public_content_t}]'
  is_type '/srv/trial/a b' public_content_t
  is_type /srv/trial-not var_t
  applies ''
  is_type '/srv/trial/a b' var_t
}

[ $# -gt 0 ] || set -- mode boolean context
for trial; do
  "try_$trial"
  echo "passed $trial"
done

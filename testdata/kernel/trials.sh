#!/bin/sh
# Runs inside the virtual machine of ./run, once before and once after a reboot. It formats /dev/vdb.
# shellcheck disable=SC2016 # expect evaluates its argument
set -u
[ -e /etc/settle-disposable ] || { echo "this is only for the machine of testdata/kernel/run" >&2 && exit 64; }
export NO_COLOR=1
mkdir -p /root/site && cd /root/site || exit
failures=0

failed() { failures=$((failures + 1)) && echo "FAILED: $1" && sed 's/^/    /' settle.yaml output; }
expect() { found=$(eval "$1") || failed "$1: $found"; }
says() { tr -s ' \n' '  ' <output | grep -qF -- "$1" || failed "want the words: $1"; }
shows() { findmnt -no OPTIONS "$1" | tr , '\n' | grep -qx "$2"; }
manifest() { { printf 'name: trial\nprune: true\nresources:\n' && printf '  - %s\n' "$@"; } >settle.yaml; }
begin() { export SETTLE_STATE_DIR="/root/state/$1" && echo "trying $1"; }

# applies RESOURCE…: settle asks get again after each change, so success means that it has converged.
applies() { manifest "$@"; settle apply >output 2>&1 || failed "want success"; }
keeps() { manifest "$@"; settle apply --detailed-exitcode >output 2>&1 || failed "want no change"; }

# refuses WORDS RESOURCE…
refuses() {
  words=$1 && shift
  manifest "$@"
  before=$(cat /etc/fstab)
  ! settle apply --no-state >output 2>&1 || failed "want a failure"
  says "$words"
  [ "$(cat /etc/fstab)" = "$before" ] || failed "fstab has changed"
}

try_wrong_entries() {
  begin entries
  mkfs.ext4 -qF -L data /dev/vdb
  mount --mkdir /dev/vdb /srv/data
  refuses 'of type ext4, not xfs' 'mount: [/srv/data: {source: /dev/vdb, fstype: xfs}]'
  refuses 'of type ext4, not ext3' 'mount: [/srv/data: {source: LABEL=data, fstype: ext3, mounted: false}]'
  refuses 'mount: /srv/data' 'mount: [/srv/data: {source: /dev/vdb, options: "remount,noatime"}]'
  refuses 'mount: /srv/data' 'mount: [/srv/data: {source: /dev/vdb, options: noatmie}]'
  umount /srv/data
  refuses 'would stop the next boot' 'mount: [/srv/data: {source: /dev/vdb, options: noatmie, mounted: false}]'
  refuses 'no device has LABEL=dta' 'mount: [/srv/data: {source: LABEL=dta, unmounted: true}]'
  refuses 'no unit none.service' 'mount: [/srv/data: {source: /dev/vdb, options: x-systemd.requires=none.service}]'
  truncate -s 32M /srv/image && mkfs.ext4 -q /srv/image
  loop=$(losetup --find --show /srv/image)
  refuses 'is a loop device' "mount: [/srv/loop: {source: $loop}]"
  losetup -d "$loop"
}

try_options() {
  begin options
  applies 'mount: [/srv/data: {source: LABEL=data, fstype: ext4, options: "noatime,commit=30"}]'
  applies 'mount: [/srv/data: {source: LABEL=data, fstype: ext4, options: nodev}]'
  expect 'shows /srv/data nodev && shows /srv/data relatime'
  shows /srv/data commit=30 && says 'does not show the change of commit'
  mount -o remount,noexec,strictatime /srv/data
  applies 'mount: [/srv/data: {source: LABEL=data, fstype: ext4, options: nodev}]'
  expect '! shows /srv/data noexec && shows /srv/data relatime'
  applies 'mount: [/srv/data: {source: LABEL=data, fstype: ext4, options: ro}]'
  expect 'shows /srv/data ro'
  applies 'mount: [/srv/data: {source: LABEL=data, fstype: ext4, unmounted: true}]'
  expect '! findmnt /srv/data && grep /srv/data /etc/fstab'
  applies 'mount: [/srv/data: {source: LABEL=data, fstab: false}]'
  expect 'findmnt /srv/data'
  applies 'mount: [/srv/data: {ensure: absent}]'
  expect '! findmnt /srv/data && ! grep /srv/data /etc/fstab'
}

try_modules() {
  begin modules
  refuses 'has no module dumy' 'kernel_module: [dumy: {}]'
  refuses 'is an alias: write dummy' 'kernel_module: [rtnl-link-dummy: {}]'
  refuses 'numdummies is a number' 'kernel_module: [dummy: {options: numdummies=two}]'
  refuses 'cannot be blocked' 'kernel_module: [printk: {blocked: true}]'
  refuses 'declare kernel_module: [br_netfilter: {}]' 'sysctl: [net.bridge.bridge-nf-call-iptables: {value: 0}]'
  modprobe nf_conntrack
  applies 'sysctl: [net.netfilter.nf_conntrack_max: {value: 99999}]'
  says 'declare kernel_module: [nf_conntrack: {}]'
  applies 'kernel_module: [nf-conntrack: {options: hashsize=4096}]'
  expect 'grep -x 4096 /sys/module/nf_conntrack/parameters/hashsize'
  applies 'kernel_module: [veth: {}]'
  expect 'test -e /sys/module/nf_conntrack && ! grep -r nf_conntrack /etc/modprobe.d /etc/modules-load.d'
  applies 'kernel_module: [veth: {ensure: absent}]'
  expect '! test -e /sys/module/veth'
  modprobe veth && echo veth >/etc/modules-load.d/by-hand.conf
  keeps 'kernel_module: [veth: {}]'
  rm /etc/modules-load.d/by-hand.conf
  modprobe br_netfilter
  refuses 'set unload: false' 'kernel_module: [bridge: {blocked: true}]'
  rmmod br_netfilter
}

# The settings stand before their modules, and the mounts before what they lie on.
declare_server() {
  "$1" 'sysctl:
    - net.netfilter.nf_conntrack_max: {value: 123456}
    - net.bridge.bridge-nf-call-iptables: {value: 0}
    - net.ipv4.conf.*.arp_ignore: {value: 1}
    - net.ipv4.conf.lo.arp_ignore: {value: 2}
    - net.ipv4.conf.all.log_martians: {value: 1, file: /etc/ufw/sysctl.conf}
    - vm.drop_caches: {value: 1}' \
    'kernel_module: [nf_conntrack: {}, br_netfilter: {}, dummy: {options: numdummies=2}, veth: {blocked: true}]' \
    'mount:
    - /srv/www: {source: /srv/data/lost+found, options: "bind,ro"}
    - /srv/data/cache: {source: tmpfs, fstype: tmpfs, options: size=4m}
    - /srv/data: {source: LABEL=data, fstype: ext4, options: noatime, pass: 2}
    - /srv/unpacked: {source: /srv/image, fstype: ext4}
    - /srv/spare: {source: LABEL=spare, options: noauto, unmounted: true}
    - /swapfile: {fstype: swap}'
}

before_reboot() {
  try_wrong_entries
  try_options
  try_modules
  begin server
  dd if=/dev/zero of=/swapfile bs=1M count=16 status=none && chmod 600 /swapfile && mkswap -q /swapfile
  sed -i 's/^ENABLED=.*/ENABLED=yes/' /etc/ufw/ufw.conf
  sed -i 's/^DEFAULT_INPUT_POLICY=.*/DEFAULT_INPUT_POLICY=ACCEPT/' /etc/default/ufw
  declare_server applies
}

after_reboot() {
  begin server
  declare_server keeps
  expect '! grep ^warning output'
  expect 'systemctl is-active local-fs.target swap.target systemd-modules-load ufw'
  expect 'test -e /sys/class/net/dummy1 && ! modprobe veth 2>&1'
  expect 'grep -x 1 /proc/sys/net/ipv4/conf/dummy1/arp_ignore'
  applies 'exec: ["true": {}]'
  expect '! grep -e /srv/ -e /swapfile /etc/fstab /proc/swaps /proc/mounts'
  expect '! find /etc/sysctl.d /etc/modprobe.d /etc/modules-load.d | grep settle'
}

labels() { exec sh /root/labels.sh; }

"$1"
[ $failures = 0 ]

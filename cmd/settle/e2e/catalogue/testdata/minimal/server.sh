#!/bin/sh
# Makes a rented server of a minimal Debian, before settle sees it.
set -eu
# These units would use the consoles, the buttons and the disks, which the machine shares with its host.
systemctl -q mask getty.target console-getty.service systemd-logind.service systemd-pstore.service e2scrub_reap.service e2scrub_all.timer fstrim.timer
# Without a network, a timer of apt would hold its lock while it waits.
for unit in apt-daily apt-daily-upgrade; do
  mkdir -p /etc/systemd/system/$unit.service.d
  printf '[Unit]\nConditionPathExists=/nowhere\n' >/etc/systemd/system/$unit.service.d/test.conf
done
echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/test
printf 'APT::Install-Recommends "false";\nAPT::Get::Assume-Yes "true";\nAcquire::Languages "none";\nAcquire::Retries "0";\n' >/etc/apt/apt.conf.d/00test
echo 'debconf debconf/frontend select Noninteractive' | debconf-set-selections
systemd-id128 new >/etc/machine-id
systemctl restart systemd-journald
printf '127.0.0.1 localhost shop.example.org mail.example.org\n127.0.1.1 %s git.example.org\n' "$(hostname)" >/etc/hosts
mkdir -p /share/volume
systemctl daemon-reload
useradd -m -s /bin/bash debian

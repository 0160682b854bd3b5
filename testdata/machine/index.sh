#!/bin/bash
# index.sh DIRECTORY: writes a copy of apt's index for SETTLE_MACHINE_INDEX. It has only the installed
# packages, those that tests install, and their dependencies, without Recommends. apt spends over a second of each
# call on Debian's whole index. Install, Download and RequirePackages read that again for any other package.
set -euo pipefail
wanted=(
  busybox-static cron curl dnf createrepo-c docker.io docker-registry firewalld git haproxy iproute2 iptables
  libnss-extrausers libpam-systemd locales mariadb-server nftables nginx nginx-light openrc openssh-server openssl php-fpm
  policycoreutils-python-utils postgresql postgresql-client python3-pip python3-venv rpm sudo tzdata ufw
  fail2ban needrestart python3-systemd restic sqlite3 unattended-upgrades
  certbot pebble
  apprise python3-aiosmtpd
  apparmor wireguard-go wireguard-tools
)
mkdir -p "$1/partial"
# shellcheck disable=SC2016 # dpkg-query and apt-get expand these
{
  names=$(dpkg-query -W -f='${Package}\n' | xargs apt-cache depends --recurse --important "${wanted[@]}" | grep '^[[:alnum:]]')
  lists=$(apt-get indextargets --format '$(FILENAME)' 'Created-By: Packages')
}
for list in $lists; do
  name=${list##*/}
  /usr/lib/apt/apt-helper cat-file "$list" |
    awk 'NR == FNR { kept[$1]; next } $2 in kept' <(echo "$names") RS= ORS='\n\n' - >"$1/${name%Packages*}Packages"
done
find /var/lib/apt/lists -maxdepth 1 -name '*Release*' -exec cp -pt "$1" {} +

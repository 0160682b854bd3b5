#!/bin/bash
# Saves, loads and shows a server in a disposable machine with sudo and ufw: server.sh record|record-former|load|show
# record applies former.yaml and then settle.yaml. record-former applies only former.yaml.
set -euo pipefail
cd "$(dirname "$0")"
files=(home/ci home/ben home/deploy etc/sudoers.d/ben etc/left-open.conf etc/ufw/user.rules etc/ufw/user6.rules)

case $1 in
record | record-former)
  export SETTLE_STATE_DIR=/var/lib/left-open # the usual directory may have the state of the machine's host
  hostname web1
  useradd -m -u 4101 ci
  touch /etc/left-open.conf
  mv settle.yaml later.yaml && cp former.yaml settle.yaml && settle apply
  mv later.yaml settle.yaml
  [[ $1 == record-former ]] || settle apply
  for table in passwd shadow group; do grep -E '^(ci|ben|deploy):' "/etc/$table" >"$table"; done
  tar -C / --numeric-owner -cf files.tar "${files[@]}" var/lib/left-open
  ;;
load)
  hostname web1
  for table in passwd shadow group; do cat "$table" >>"/etc/$table"; done
  gpasswd -a ben adm
  tar -C / --numeric-owner -xpf files.tar
  ;;
show)
  grep -E '\b(ci|ben|deploy)\b' /etc/passwd /etc/shadow /etc/group
  cd / && grep -r '' "${files[@]}" | sort
  ;;
esac

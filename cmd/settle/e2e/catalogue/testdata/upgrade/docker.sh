#!/bin/sh
# A stand-in for download.docker.com. Its packages have the files and the relations of Docker's own.
set -eu
mkdir -p /srv/docker/dists/bookworm/stable/binary-"$(dpkg --print-architecture)"
cd /srv/docker
for name in buildx compose; do
  install -d -m 755 $name/DEBIAN $name/usr/libexec/docker/cli-plugins
  echo stand-in >$name/usr/libexec/docker/cli-plugins/docker-$name
  printf 'Package: docker-%s-plugin\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: stand-in\n' $name >$name/DEBIAN/control
  [ $name = buildx ] || printf '%s: docker-compose\n' Conflicts Replaces Breaks >>$name/DEBIAN/control
  dpkg-deb -b $name >/dev/null
  cat $name/DEBIAN/control
  printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' $name.deb "$(wc -c <$name.deb)" "$(sha256sum <$name.deb | cut -c-64)"
done >"$(echo dists/bookworm/stable/*)/Packages"
cd dists/bookworm
index=$(echo stable/*/Packages)
printf 'Suite: bookworm\nComponents: stable\nArchitectures: %s\nDate: %s\nSHA256:\n %s %s %s\n' \
  "$(dpkg --print-architecture)" "$(date -Ru)" "$(sha256sum <"$index" | cut -c-64)" "$(wc -c <"$index")" "$index" >Release

# The packages of settle-fleet. .packaging/build runs nfpm for deb and rpm, in a
# directory that is laid out as below /usr. The page "Many machines" and the
# example are in the package of settle.
name: settle-fleet
arch: ${GOARCH}
version: ${VERSION}
section: admin
priority: optional
maintainer: the settle authors <settle-cm@users.noreply.github.com>
vendor: the settle authors
homepage: https://github.com/settle-cm/settle
license: Apache-2.0
depends: [settle]
description: |
  bring signed releases of a manifest to many machines
  settle-fleet fetches a bundle from a directory, a web server or NATS, checks who
  signed it, has settle apply it, and tells where the machine stands. Its agent is
  a service, settle-fleet.service; it is off until it is enabled, and does not
  start before /etc/settle/fleet.yaml exists.

contents:
  - {src: bin/settle-fleet, dst: /usr/bin/settle-fleet, file_info: {mode: 0755}}
  - {src: share/doc/settle-fleet, dst: /usr/share/doc/settle-fleet, type: tree}
  - {src: ../packaging/copyright, dst: /usr/share/doc/settle-fleet/copyright, packager: deb}
  - {src: ../packaging/settle-fleet.service, dst: /usr/lib/systemd/system/settle-fleet.service}

overrides:
  deb:
    recommends: [openssh-client]
    scripts: {postinstall: ../packaging/postinstall-fleet, preremove: ../packaging/preremove-fleet}
  rpm:
    scripts: {postinstall: ../packaging/postinstall-fleet, preremove: ../packaging/preremove-fleet}
deb:
  compression: &level gzip:6 # the highest level takes several times as long
rpm:
  compression: *level
  buildhost: localhost # not that of the build, which differs

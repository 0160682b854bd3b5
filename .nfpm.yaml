# What the packages hold and say. .packaging/build runs nfpm for each of deb, rpm
# and apk, in a directory that is laid out as below /usr.
#
# No package has a file below /etc: the manifest in /etc/settle is the
# administrator's, so there is nothing to merge on an upgrade. None takes
# /var/lib/settle with it, a purge neither: it holds what is owed to the machine,
# also by manifests that are not in /etc/settle and by a settle from elsewhere.
name: settle
arch: ${GOARCH}
version: ${VERSION}
section: admin
priority: optional
maintainer: the settle authors <settle-cm@users.noreply.github.com>
vendor: the settle authors
homepage: https://github.com/settle-cm/settle
license: Apache-2.0
recommends: [ca-certificates] # for downloads over https
description: |
  bring a machine into the state that a manifest declares
  settle reads a YAML manifest of files, commands and helpers, does what is not
  as declared, refreshes what depends on it, and exits. A refresh that is owed is
  kept until it is delivered. A timer, settle.timer, applies the manifest in
  /etc/settle/settle.yaml every half hour; it is off until it is enabled.

contents:
  - {src: bin/settle, dst: /usr/bin/settle, file_info: {mode: 0755}}
  - {src: share/bash-completion/completions/settle, dst: /usr/share/bash-completion/completions/settle}
  - {src: share/fish/vendor_completions.d/settle.fish, dst: /usr/share/fish/vendor_completions.d/settle.fish}
  - {src: share/zsh/site-functions/_settle, dst: /usr/share/zsh/vendor-completions/_settle, packager: deb}
  - {src: share/zsh/site-functions/_settle, dst: /usr/share/zsh/site-functions/_settle, packager: rpm}
  - {src: share/zsh/site-functions/_settle, dst: /usr/share/zsh/site-functions/_settle, packager: apk}
  - {src: share/man/man1/settle.1.gz, dst: /usr/share/man/man1/settle.1.gz}
  - {src: share/doc/settle, dst: /usr/share/doc/settle, type: tree}
  - {src: ../packaging/copyright, dst: /usr/share/doc/settle/copyright, packager: deb}
  - {src: ../packaging/settle.service, dst: /usr/lib/systemd/system/settle.service, packager: deb}
  - {src: ../packaging/settle.service, dst: /usr/lib/systemd/system/settle.service, packager: rpm}
  - {src: ../packaging/settle.timer, dst: /usr/lib/systemd/system/settle.timer, packager: deb}
  - {src: ../packaging/settle.timer, dst: /usr/lib/systemd/system/settle.timer, packager: rpm}
  # rpm leaves a directory that nobody has a claim to.
  - {dst: /usr/share/fish, type: dir, packager: rpm}
  - {dst: /usr/share/fish/vendor_completions.d, type: dir, packager: rpm}
  - {dst: /usr/share/zsh, type: dir, packager: rpm}
  - {dst: /usr/share/zsh/site-functions, type: dir, packager: rpm}

overrides: # the apk has no units, so it has no scripts
  deb: &units
    scripts: {postinstall: ../packaging/postinstall, preremove: ../packaging/preremove}
  rpm: *units
deb:
  compression: &level gzip:6 # the highest level takes several times as long
rpm:
  compression: *level
  buildhost: localhost # not that of the build, which differs

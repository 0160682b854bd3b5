# Converged too.
name: archives
resources:
  - archive:
      - app: {url: "file:///mnt/app.tar.gz", checksum: "sha256:CHECKSUM", extract_parent: opt/app, strip: 1, purge: true}
      - kept: {url: "file:///mnt/app.tar.gz", checksum: "sha256:CHECKSUM", path: kept.tar.gz, extract_parent: opt/kept}
  - exec:
      - restart: {provider: shell, command: echo restarted >>archives.log, refreshonly: true, subscribe: [archive#app, archive#kept]}

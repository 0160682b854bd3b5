# A program from the archive of a release, run as a service. Another version is an
# upgrade, or a way back: the archive is fetched again because its checksum is
# another, the whole directory is exchanged in one step, and the service restarts.
#   settle apply --var version=1.0.0
edition: 3
name: example-release
vars:
  version: 1.1.0
  mirror: https://downloads.example.org/app
  checksums:
    default:
      1.0.0: sha256:1111111111111111111111111111111111111111111111111111111111111111
      1.1.0: sha256:2222222222222222222222222222222222222222222222222222222222222222
resources:
  - archive:
      - app:
          url: ${var.mirror}/app-${var.version}.tar.gz
          checksum: ${var.checksums[var.version]}
          extract_parent: /opt/app
          strip: 1                     # app-1.1.0/bin/app becomes /opt/app/bin/app
          purge: true                  # files of the other version go
          creates: /opt/app/bin/app
  - file:
      - /etc/systemd/system/app.service:
          mode: "0644"
          content: |
            [Unit]
            Description=The program of this example
            [Service]
            ExecStart=/opt/app/bin/app
            [Install]
            WantedBy=multi-user.target
  - service:
      - app:
          enable: true
          subscribe: [archive#app, file#/etc/systemd/system/app.service]

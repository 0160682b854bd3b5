# A built program that the server downloads, run as a hardened service. Another version is an upgrade, or a
# way back. If the new version does not answer, settle switches back to the previous version. See "settle help artifacts".
#   settle type add app
#   settle apply --var version=1.0.0
name: example-release
vars:
  version: 1.1.0
  mirror: https://downloads.example.org/app
  checksums:
    default:
      1.0.0: sha256:1111111111111111111111111111111111111111111111111111111111111111
      1.1.0: sha256:2222222222222222222222222222222222222222222222222222222222222222
resources:
  - app:
      - example:
          code:
            archive: ${var.mirror}/app-${var.version}.tar.gz
            checksum: ${var.checksums[var.version]}
            strip: 1 # app-1.1.0/bin/app becomes bin/app
          command: bin/app
          port: 8080

# A release is unpacked once, and the server is reloaded only when that happened.
# Should the reload fail, or the run be killed before it, the next run makes up for it.
name: example-deploy
defaults:
  exec: {timeout: 1m}
resources:
  - exec:
      - fetch:
          description: stands in for the download of a release
          provider: shell
          command: |
            mkdir -p work/deploy/release/bin
            printf '#!/bin/sh\necho app 1.0\n' > work/deploy/release/bin/app
            chmod +x work/deploy/release/bin/app
            tar -czf work/deploy/app.tar.gz -C work/deploy/release bin
          creates: work/deploy/app.tar.gz
      - unpack:
          command: tar -xzf app.tar.gz
          cwd: work/deploy
          creates: bin/app
          require: exec#fetch
      - reload:
          description: stands in for systemctl reload httpd
          provider: shell
          command: bin/app >> reload.log
          cwd: work/deploy
          refreshonly: true
          subscribe: exec#unpack

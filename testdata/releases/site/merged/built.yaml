# Every command has converged. Before 0.12, none of them got FLAGS, and settle skipped the directory tools.
edition: 3
name: merged-built
vars: {flags: static}
defaults:
  exec:
    provider: shell
    environment: {FLAGS: "${var.flags}", TOP: "${self.dir}"}
resources:
  - exec:
      - build: {command: 'echo "build $TARGET $FLAGS" | tee app >>built.log', inputs: source, generates: app, environment: {TARGET: arm}}
      - key: {command: touch key && echo key >>built.log, creates: key, environment: {BITS: 256}}
      - local: {provider: posix, command: touch stamp, inputs: source, environment: {PATH: "tools:/usr/bin:/bin"}}
  - exec:
      - defaults: {environment: [STAGE=test]}
      - publish: {command: 'echo "publish $STAGE $FLAGS" >>built.log', inputs: source}

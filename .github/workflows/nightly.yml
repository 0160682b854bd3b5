name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 240 # root begins with empty caches, and makes four Debian systems
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", check-latest: true}
      - name: remove the runner's Docker, which the disposable machines would inherit
        run: sudo apt-get purge -qy '?installed ?name("^(docker-|containerd|moby-)")'
      # The step pipelines installs its programs with the conda of GitHub's image.
      - run: sudo env "PATH=$PATH" CI=true .ci/nightly # only root can boot the disposable machines

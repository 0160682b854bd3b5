name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 120 # root begins with empty caches
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", check-latest: true}
      - name: remove the runner's Docker, which the disposable machines would inherit
        run: sudo apt-get purge -qy '?installed ?name("^(docker-|containerd|moby-)")'
      - run: sudo env "PATH=$PATH" CI=true .ci/run # only root can boot the disposable machines
      - name: without root, where some tests assert other things
        run: go test ./... && SETTLE_LONG_TESTS=1 go test ./cmd/settle/e2e/scripts
      - name: settle applies its own example, and says so here
        run: go run ./cmd/settle apply --ci github manifests/examples/hello.yaml
  newest-go: # the README's command, with the Go that a newcomer downloads
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: stable}
      - run: go test -vet=off ./...
  system: # each part ruins its machine
    runs-on: ${{ matrix.image && 'ubuntu-24.04' || matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, rocky-9, rocky-10, fedora]
        part: [cases, examples]
        include:
          - {system: rocky-9, image: "quay.io/rockylinux/rockylinux:9"}
          - {system: rocky-10, image: "quay.io/rockylinux/rockylinux:10"}
          - {system: fedora, image: "registry.fedoraproject.org/fedora:latest"}
    env:
      IMAGE: ${{ matrix.image }}
      PART: ${{ matrix.part }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", check-latest: true}
      - run: CGO_ENABLED=0 go build -o "$RUNNER_TEMP/" ./cmd/settle && sudo install "$RUNNER_TEMP/settle" /usr/local/bin/
      - name: on the runner
        if: ${{ !matrix.image }}
        run: | # the runner's image has servers of its own
          sudo apt-get purge -qy 'mysql-*' 'postgresql*' 'nginx*'
          sudo rm -rf /var/lib/mysql /etc/mysql
          sudo .ci/system --disposable "$PART"
      - name: in a container with systemd
        if: ${{ matrix.image }}
        run: |
          # This profile of the runner also confines the container's PAM helper, which then cannot read /etc/shadow.
          if sudo grep -q '^unix-chkpwd ' /sys/kernel/security/apparmor/profiles; then
            sudo apparmor_parser --remove /etc/apparmor.d/unix-chkpwd
          fi
          printf 'FROM %s\nRUN dnf -y install systemd dbus-broker gawk findutils util-linux\n' "$IMAGE" | sudo podman build -t system -
          sudo podman run -d --name system --privileged --systemd=always \
            -v "$PWD:/src:ro" -v /usr/local/bin/settle:/usr/bin/settle:ro system /sbin/init
          timeout 120 sh -c 'until sudo podman exec system systemctl is-system-running | grep -E "running|degraded"; do sleep 1; done'
          sudo podman exec system /src/.ci/system --disposable "$PART"
  macos:
    runs-on: macos-15
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", check-latest: true}
      - run: go build ./... && go vet ./...
      - run: go run ./cmd/settle apply manifests/examples/hello.yaml
      # The whole suite needs Linux.
      - run: go test -vet=off ./model/... ./manifests/... ./providers/{proc,posix,shell,inputs,journal,internal/bash32} ./resources/{exec,provision}
      - run: go test -vet=off ./cmd/settle/e2e/scripts -run 'Scripts/prune_case$' # this runner's disk ignores case
  advice: # it may fail without a change of ours, when a new vulnerability is published
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: "1.27", check-latest: true}
      - run: go run golang.org/x/vuln/cmd/govulncheck@latest ./...

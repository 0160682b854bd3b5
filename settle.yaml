# The commands for working on settle. `settle task` lists them, as does `go run ./cmd/settle task`.
# It has no name, so each clone has its own state. No task needs the lock, so any of them can run beside a long test.
defaults:
  exec: {timeout: 1h}

# The checks of the sources need no root. For .ci/run, .ci/timed records the CPU time and the success of each.
x-check: &check
  shell: [.ci/timed, check, "${self.name}", bash, -euo, pipefail, -c]
  environment: {CGO_ENABLED: "0", GOGC: "400"} # as in a release; the compiler collects less garbage

tasks:
  # Build ./settle as a release does
  build:
    vars: {os: "${host.os}"}
    command: CGO_ENABLED=0 GOOS=${var.os} go build -o settle ./cmd/settle
  # Format the Go files
  fmt: '"$(go env GOROOT)/bin/gofmt" -w .bench .ci .packaging cmd manifests model providers resources testdata'
  # Run the quick tier; words after -- replace ./...
  quick: {command: go test -short "$@", arguments: ./...}
  # Run the usual tier; words after -- replace ./...
  test: {command: go test -vet=off "$@", arguments: ./...}
  # Run a script of testdata/script, as in settle task script ssh_undo
  script:
    vars: {name: null}
    command: |
      ls testdata/script/${var.name}.txtar >/dev/null
      SETTLE_LONG_TESTS=1 go test -vet=off ./cmd/settle/e2e/scripts -run "Scripts/^${var.name}\$"
  # Run the examples of a page of the manual, as in settle task page tasks.md
  page:
    vars: {name: null}
    command: |
      [[ -n $(find ./*.md cmd -name ${var.name} -name '*.md') ]] || { echo no page is named ${var.name} >&2; exit 1; }
      SETTLE_LONG_TESTS=1 go test -vet=off ./cmd/settle/docs -run "^TestPages\$/^${var.name}\$"
  # Rewrite the expected texts
  update: SETTLE_LONG_TESTS=1 go test ./cmd/settle/... ./cmd/internal/report/render ./manifests -update
  # Run the benchmark; give its flags after --
  bench: {command: CGO_ENABLED=0 go run ./.bench "$@", timeout: 0}
  # Build the archives and packages
  package: .packaging/build

  # Run lint, promises and count
  sources: [lint, promises, count]
  # Run all linters
  lint: ["lint:*"]
  lint:format:
    <<: *check
    command: |
      unformatted=$("$(go env GOROOT)/bin/gofmt" -l .bench .ci .packaging cmd manifests model providers resources testdata)
      [[ -z $unformatted ]] || { echo "not formatted: $unformatted" >&2; exit 1; }
  lint:shell:
    <<: *check
    command: >-
      shellcheck -x -P SCRIPTDIR resources/servers/library/types/*/*.sh
      manifests/catalogue/roles/{*/*.sh,site/reload-nginx} cmd/internal/cli/starter/type/*.sh
      testdata/kernel/* testdata/capture/* testdata/{machine,import/table}/*.sh
      testdata/releases/{make,site/backed-up/data.sh} testdata/runners/{bin/*,actions/setup-go/go}
      .packaging/{as-root,toolchain} .ci/lint* .ci/{nightly,run,steps,test,timed}
  lint:vet: {<<: *check, command: go vet ./... ./.bench} # a pattern leaves out folders that begin with a dot
  # Run golangci-lint; words after -- name packages, as in ./model/...
  lint:go: {<<: *check, command: .ci/lint "$@"}
  lint:python: {<<: *check, command: .ci/lint-python}
  lint:systems:
    <<: *check
    command: |
      go run .ci/typecheck.go darwin ./... ./.bench
      go run .ci/typecheck.go windows ./...
      go -C .packaging vet ./...
  lint:tidy: {<<: *check, command: go mod tidy -diff && go -C .packaging mod tidy -diff}
  # Compare the manifests and results with the last release
  promises: {<<: *check, command: .ci/promises}
  # Compare the started programs, opened files and syncs with the last release
  count:
    <<: *check
    command: GOFLAGS="$(go env GOFLAGS) -ldflags=-s" go run ./.bench --quick --count --peers none

# The commands for working on settle. `settle task` lists them, as does `go run ./cmd/settle task`.
# It has no name, so each clone has its own state. No command needs the lock, so any of them can run beside a long test.
defaults:
  exec:
    on_request: true # settle apply runs nothing here
    shell: [bash, -euo, pipefail, -c]
    timeout: 1h
resources:
  # Between two edits.
  - exec:
      - build:
          description: Build ./settle as a release does
          command: CGO_ENABLED=0 go build -o settle ./cmd/settle
          concurrent: true
      - fmt:
          description: Format the Go files
          command: '"$(go env GOROOT)/bin/gofmt" -w .bench .ci .packaging cmd manifests model providers resources testdata'
          concurrent: true
      - quick:
          description: Run the quick tier; words after -- replace ./...
          command: go test -short "$@"
          arguments: [./...]
          concurrent: true
      - test:
          description: Run the usual tier; words after -- replace ./...
          command: go test -vet=off "$@"
          arguments: [./...]
          concurrent: true
      - script:
          description: Run scripts of testdata/script, as in settle task script -- ssh_undo
          command: |
            (($#)) || { echo 'name a script after --' >&2; exit 1; }
            for name in "$@"; do ls "testdata/script/$name.txtar" >/dev/null; done
            IFS='|'
            SETTLE_LONG_TESTS=1 go test -vet=off ./cmd/settle/scripts -run "Scripts/^($*)\$"
          arguments: []
          concurrent: true
      - update:
          description: Rewrite the expected texts
          command: SETTLE_LONG_TESTS=1 go test ./cmd/settle/... ./cmd/internal/report/render ./manifests -update
          concurrent: true
      - bench:
          description: Run the benchmark; give its flags after --
          command: CGO_ENABLED=0 go run ./.bench "$@"
          arguments: []
          concurrent: true
          timeout: 0
      - package:
          description: Build the archives and packages
          command: .packaging/build
          concurrent: true

  # The checks of the sources. They need no root. For .ci/run, .ci/timed records the CPU time and the success of each.
  - exec:
      - defaults:
          shell: [.ci/timed, check, "${self.name}", bash, -euo, pipefail, -c]
          environment: {CGO_ENABLED: "0", GOGC: "400"} # as in a release; the compiler collects less garbage
      - sources:
          description: Run lint, promises and count
          steps: [lint, promises, count]
      - lint:
          description: Run all linters; lint:go and the others run one
          steps: ["lint:*"]
      - lint:format:
          command: |
            unformatted=$("$(go env GOROOT)/bin/gofmt" -l .bench .ci .packaging cmd manifests model providers resources testdata)
            [[ -z $unformatted ]] || { echo "not formatted: $unformatted" >&2; exit 1; }
          concurrent: true
      - lint:shell:
          command: >-
            shellcheck -x -P SCRIPTDIR resources/internal/library/types/*/*.sh
            cmd/internal/catalogue/roles/{*/*.sh,site/reload-nginx} cmd/internal/cli/starter/type/*.sh
            testdata/kernel/* testdata/capture/* testdata/{machine,import/table}/*.sh
            testdata/releases/{make,site/backed-up/data.sh} testdata/runners/{bin/*,actions/setup-go/go}
            .packaging/{as-root,toolchain} .ci/lint* .ci/{nightly,run,steps,test,timed}
          concurrent: true
      - lint:vet: {command: go vet ./... ./.bench, concurrent: true} # a pattern leaves out folders that begin with a dot
      - lint:go: {command: .ci/lint, concurrent: true}
      - lint:python: {command: .ci/lint-python, concurrent: true}
      - lint:systems:
          command: |
            go run .ci/typecheck.go darwin ./... ./.bench
            go run .ci/typecheck.go windows ./...
            go -C .packaging vet ./...
          concurrent: true
      - lint:tidy: {command: go mod tidy -diff && go -C .packaging mod tidy -diff, concurrent: true}
      - promises:
          description: Compare the manifests and results with the last release
          command: .ci/promises
          concurrent: true
      - count:
          description: Compare the started programs, opened files and syncs with the last release
          command: GOFLAGS="$(go env GOFLAGS) -ldflags=-s" go run ./.bench --quick --count --peers none
          concurrent: true

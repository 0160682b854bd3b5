# golangci-lint v2, as .ci/lint runs it: only findings in new files count.
version: "2"

linters:
  default: none
  enable:
    - copyloopvar
    - depguard
    - dupl
    - errcheck
    - errorlint
    - fatcontext
    - forbidigo
    - funlen
    - gochecknoinits
    - gocyclo
    - godox
    - govet
    - ineffassign
    - intrange
    - misspell
    - nilerr
    - noctx
    - nolintlint
    - predeclared
    - revive
    - staticcheck
    - thelper
    - unconvert
    - unparam
    - unused
    - usetesting
    - wastedassign
  settings:
    depguard:
      rules:
        model:
          files: ["**/model/**", "!$test"]
          deny:
            - {pkg: os, desc: the model touches nothing}
            - {pkg: net, desc: the model touches nothing}
            - {pkg: syscall, desc: the model touches nothing}
            - {pkg: log, desc: what is worth telling is in a reason or an error}
        below-cmd:
          files: ["**/model/**", "**/manifests/**", "**/resources/**", "**/providers/**"]
          deny:
            - {pkg: github.com/alecthomas/kong, desc: only cmd knows the command line}
            - {pkg: charm.land/log, desc: only cmd has a logger}
            - {pkg: log, desc: only cmd has a logger}
            - {pkg: log/slog, desc: only cmd has a logger}
    dupl:
      threshold: 150
    errorlint:
      errorf-multi: true
    forbidigo:
      forbid:
        - {pattern: '^fmt\.Print', msg: results go to the writer that was handed in}
        - {pattern: '^os\.Exit$', msg: only main ends the program}
        - {pattern: '^context\.Background$', msg: a context is handed in}
        - {pattern: '^(print|println)$'}
    funlen:
      lines: 60
      statements: 40
    gocyclo:
      min-complexity: 15
    godox:
      keywords: [TODO, FIXME, XXX, HACK]
    govet:
      enable-all: true
      disable: [fieldalignment, shadow]
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - {name: blank-imports}
        - {name: context-as-argument}
        - {name: context-keys-type}
        - {name: dot-imports}
        - {name: early-return}
        - {name: empty-block}
        - {name: error-naming}
        - {name: error-return}
        - {name: error-strings}
        - {name: errorf}
        - {name: exported}
        - {name: import-shadowing}
        - {name: increment-decrement}
        - {name: indent-error-flow}
        - {name: package-comments}
        - {name: range}
        - {name: receiver-naming}
        - {name: redefines-builtin-id}
        - {name: superfluous-else}
        - {name: unexported-return}
        - {name: unreachable-code}
        - {name: var-declaration}
        - {name: argument-limit, arguments: [5]}
        - {name: file-length-limit, arguments: [{max: 400, skipComments: false, skipBlankLines: false}]}
    staticcheck:
      checks: [all, "-ST1000", "-ST1005"] # revive says these
  exclusions:
    presets: [std-error-handling] # what Close of a file that was only read says is nothing to anybody
    rules:
      - linters: [staticcheck] # users' X25519 and ssh keys have to keep working
        text: not post-quantum
      - path: _test\.go
        linters: [dupl, forbidigo, funlen, gochecknoinits, gocyclo, noctx, unparam]
      - path: (cmd/settle|\.bench)/main\.go
        linters: [forbidigo]
        text: os\.Exit
      - path: (cmd/settle|\.bench)/ # where every context begins
        linters: [forbidigo]
        text: context\.Background
      - path: cmd/settle/ # a command is an interface: not every one has an ending to tell
        linters: [unparam]
        text: \.run - result 0
      - path: providers/proc/main\.go # the hidden roles never come back to main
        linters: [forbidigo]
        text: os\.Exit

formatters:
  enable: [gofumpt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/settle-cm/settle]

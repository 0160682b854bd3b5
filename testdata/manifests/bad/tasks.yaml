tasks:
  defaults: {cwd: /}
  empty:
  blank: ""
  described: {description: nothing}
  typo: {comand: make}
  subscriber: {command: make, subscribe: empty}
  notifier: {command: make, notify: empty}
  reload: {command: make, refreshonly: true}
  applied: {command: make, on_request: false}
  lines: [go vet, go test]
  none: []
  list: [applied]
  before-list: {command: make, before: list}
  deploy: {command: ./deploy "$@", undo: ./rollback}
  once: {command: make "$@", creates: out}
  unknown: echo ${var.nope}
  script: |
    cd web && make
    make install
resources:
  - exec: [after-task: {command: make, require: once}]

healthcheck: {}
undo: true
checks:
  a: {cmd: x}
  b:
  c: {command: a | b, covers: [file#/tmp/y, /tmp/x, "exec#*"], retries: 2, require: x, patience: soon}
  d: {tries: 2}
  settle/sudo: x
  e: ${var.nope}
  f: {command: x, when: nope}
  g: ""
resources: [file: [/tmp/x: {undo: skip}]]

vars: {x: a}
resources:
  - exec:
      - greet: {command: "true", require: [file#${var.x}]}

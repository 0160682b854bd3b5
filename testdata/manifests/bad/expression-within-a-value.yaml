vars: {x: a}
resources:
  - exec:
      - greet: {command: echo ${var.x}}

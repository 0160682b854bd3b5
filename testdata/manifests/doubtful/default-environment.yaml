vars:
  shared: {type: map, default: {FROM_VAR: x}}
defaults:
  exec: {command: "true", environment: {A: a, B: "${self.name}"}}
resources:
  - exec:
      - inherits
      - drops-both: {environment: {C: c}}
      - drops-one: {environment: {A: other}}
      - as-list: {environment: [C=c]}
      - loop-${each.value}: {for_each: [x, y, z], environment: {A: "${each.value}"}}
      - nulls: {environment: {A: null, B: ~, C: c}}
      - omitted: {environment: {A: "${env.UNSET_IN_TESTS ?? nil}", B: b}}
      - empty: {environment: {}}
      - expression: {environment: "${var.shared}"}
  - exec:
      - defaults: {environment: [A=a, C=c]}
      - in-list: {environment: {A: a}}
  - exec:
      - defaults: {environment: "${var.shared}"}
      - over-expression: {environment: {A: a}}
  - exec:
      - defaults: {environment: {A: null, B: null}}
      - over-nothing: {environment: {C: c}}

vars:
  text: {required: nonempty}
  list: {type: list, required: nonempty}
  map: {type: map, required: nonempty}
  computed: {required: nonempty}
  unset: {required: nonempty}
  missing: {required: nonempty}
  zero: {type: int, required: nonempty}
  no: {type: bool, required: nonempty}
  misspelled: {required: non-empty}
  both: {required: nonempty, default: x}
hierarchy: {order: [all]}
overrides:
  all:
    text: ""
    list: []
    map: {}
    computed: "${env.NO_SUCH_VARIABLE:-}"
    unset: null
    zero: 0
    no: false
resources:
  - exec: [show: {command: "echo ${var.computed}"}]

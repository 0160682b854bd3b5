description: the time zone of the machine; the name is that of the zone
example: |
  - Europe/Berlin: {}
vars:
  ensure: {enum: [present]}
check:
  - {that: 'var.name matches "^[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*$"', message: "the name is that of a zone, such as Europe/Berlin or UTC"}
program: timezone.sh
undo: true
list: true
files: [../shared/listing.sh]
run_as: root
identity: []
after: [package#tzdata]

description: an answer to a question of a Debian package, set before the package is installed; the name is that of the question
example: |
  - postfix/main_mailer_type: {value: Satellite system, kind: select}
vars:
  value: {type: string, pattern: '(?s)^(.*[^\n\\])?$', description: "the answer; the items of a multiselect are separated by a comma and a space. debconf cannot store a backslash before n"}
  password: {type: string, secret: true, pattern: '^([^\n]*[^\n\\])?$', description: "a secret answer. It counts only until the package is installed, which usually clears it"}
  kind: {enum: [string, boolean, select, multiselect, note, text], default: string, compare: false, description: the kind of the question}
  package: {type: string, default: '${split(var.name, "/")[0]}', pattern: '^[a-z0-9][a-z0-9+.-]*$', compare: false, description: "the package that asks; by default the first part of the name"}
  ensure: {enum: [present]}
check:
  - {that: 'var.name matches "^[^\\s/#]+/\\S+$"', message: "the name is that of a question, such as tzdata/Areas: debconf-show PACKAGE lists them"}
  - {that: '(var.value == nil) != (var.password == nil)', message: "give either value or password"}
  - {that: 'var.kind != "boolean" || lower(var.value ?? "") in ["true", "false", "yes", "no"]', message: "the value of a boolean is true or false"}
program: debconf.sh
undo: true
list: true
files: [../shared/listing.sh]
run_as: root
before: ["package#${var.package}"]

description: a locale that is generated, and may be the default
example: |
  - en_US.UTF-8: {default: true}
vars:
  default: {type: bool, description: "set LANG to this locale, for new logins"}
check:
  - {that: 'var.name matches "^[A-Za-z][A-Za-z0-9_.@-]*$"', message: "the name is that of a locale, such as en_US.UTF-8"}
program: locale.sh
undo: true
list: true
files: [../shared/listing.sh]
run_as: root
after: [package#locales, package#locales-all, package#glibc-all-langpacks, 'package#glibc-langpack-${split(var.name, "_")[0]}']
# Two defaults would undo each other in every run.
owns: ['${(var.default ?? false) ? (host.family == "debian" ? "/etc/default/locale" : "/etc/locale.conf") : ""}']

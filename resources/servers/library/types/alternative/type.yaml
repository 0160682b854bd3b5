description: the choice for a name of update-alternatives. With absent, the choice is automatic again
example: |
  - editor: {path: /usr/bin/vim.basic}
vars:
  path: {type: string, pattern: '^/[^\n]+$', description: the program to choose}
  link: {type: string, pattern: '^/[^\n]+$', description: "the name under which people call it; with link, a program that no package offers is added"}
  priority: {type: int, description: "its priority for the automatic choice; 50 for a program that is added. When the choice is removed, the previous priority returns"}
check:
  - {that: 'var.name matches "^[^-/\\s][^/\\s]*$"', message: "the name is that of a link in /etc/alternatives, such as editor"}
  - {that: 'var.ensure == "absent" || var.path != nil', message: "path is missing"}
  - {that: 'var.priority == nil || var.link != nil', message: "priority needs link: a package sets the priorities of its own programs"}
program: alternative.sh
undo: true
list: true
files: [../shared/listing.sh]
run_as: root
prune: true
after: [package, "${var.path}"]
needs: {paths: "${var.path ?? nil}"}

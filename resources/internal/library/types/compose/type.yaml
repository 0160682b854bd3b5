description: a project of Docker Compose that is up as its file says; the name is that of the project. Its volumes are never removed
example: |
  - wiki: {directory: /srv/wiki}
vars:
  directory: {type: string, pattern: '^/', compare: false, description: the directory with compose.yaml}
  files: {type: list, pattern: '^[^\n]+$', compare: false, description: "the files of the project, in order and relative to the directory; by default those that Compose finds"}
  build: {type: bool, default: false, compare: false, description: "build the images again whenever the project is brought up or refreshed"}
check:
  - {that: 'var.name matches "^[a-z0-9][a-z0-9_-]*$"', message: "the name of a project has lower-case letters, digits, - and _"}
  - {that: 'var.ensure == "absent" || var.directory != nil', message: "directory is missing"}
program: compose.sh
prune: true
refresh: true
after: [service#docker, "${var.directory}"]

description: a project of Docker Compose that is up as its file, or the manifest, says; the name is that of the project. Its volumes are never removed
example: |
  - wiki: {directory: /srv/wiki}
  - cache:
      services: {redis: {image: "redis:7", restart: always, ports: ["127.0.0.1:6379:6379"]}}
vars:
  directory: {type: string, pattern: '^/', compare: false, description: "the directory with compose.yaml, where relative paths start"}
  files: {type: list, pattern: '^[^\n]+$', compare: false, description: "the files of the project, in order and relative to the directory; by default those that Compose finds, and none beside services"}
  services:
    type: map
    compare: false
    doubtful:
      pattern: '\$\$'
      message: "$$ reaches the container as two dollar signs, unlike in a Compose file: write one $"
    description: |
      the containers, as under services in a file of Compose

      Compose reads them on its standard input, after the files, so settle writes no file with their secrets. Compose replaces no variable
      in them: a $ stays as it is, so write one $ for the $$ of a Compose file.
  networks: {type: map, compare: false, description: "the networks of services, as in a file of Compose. A network that differs is recreated, which restarts its containers"}
  volumes: {type: map, compare: false, description: "the named volumes of services, as in a file of Compose. A volume that differs is kept, and is unmet"}
  build: {type: bool, default: false, compare: false, description: "build the images again whenever the project is brought up or refreshed"}
  pull: {type: bool, compare: false, description: "ask the registry in each run, and pull an image whose tag has moved; by default only a missing image is pulled"}
  wait: {type: bool, compare: false, description: "wait until the containers with a health check are healthy, and restart one that is unhealthy; the resource fails if that does not help"}
  separate:
    type: bool
    compare: false
    description: |
      start the project on new volumes although a project of another name has its directory, or all of its services

      Without it, settle refuses that, because the data would stay with the other project.
check:
  - {that: 'var.name matches "^[a-z0-9][a-z0-9_-]*$"', message: "the name of a project has lower-case letters, digits, - and _"}
  - {that: 'var.ensure == "absent" || var.directory != nil || var.services != nil && var.files == nil', message: "directory is missing"}
  - {that: 'var.services != nil || var.networks == nil && var.volumes == nil', message: "networks and volumes belong to services: add services, or write them into the file of the project"}
  - that: 'var.services == nil || var.directory != nil || none(values(var.services), toJSON([#?.volumes ?? "", #?.env_file ?? "", #?.build ?? ""]) matches "\"[.][.]?[/:\"]")'
    message: "a service has a relative path: add directory, or write an absolute path"
program: compose.sh
undo: true
prune: true
refresh: true
health: true
needs: {programs: docker, paths: "${var.directory ?? nil}"}
after: [service#docker, "${var.directory}"]

description: |
  a virtual environment of Python with its packages

  pip runs when the requirements change, when a package that it installed is changed by hand, and on a refresh. The file
  settle-installed.txt in the environment is the record for that. settle never installs outside of an environment.
example: |
  - /srv/shop-venv: {requirements: /srv/shop/requirements.txt, packages: [gunicorn==23.0.0], user: shop}
vars:
  virtualenv:
    type: string
    default: ${var.name}
    pattern: '^/.*[^/]$'
    description: the absolute path of the environment, which settle creates
  packages:
    type: list
    adds: true
    pattern: '^[^-\s].*$'
    description: requirements such as flask or flask==3.0.3. A package that leaves the list stays installed
  requirements:
    type: string
    pattern: '^/.+$'
    compare: false
    description: the absolute path of a requirements file. pip runs again when the file changes, or a file that it includes
  user:
    type: string
    description: the user who owns the environment and runs pip
  python:
    default: python3
    description: the interpreter of the environment
  index_url:
    type: string
    compare: false
    description: the index to use instead of PyPI. It may have a password, because it is on no command line
  options:
    type: list
    compare: false
    description: more arguments of pip install, such as --no-index
after: [package#python3, package#python3-venv, "${var.requirements ?? var.virtualenv}", 'user#${var.user ?? "root"}']
program: pip.sh
run_as: '${(var.user ?? "") == "" ? "" : "root"}'
identity: [virtualenv]
owns: ["${var.virtualenv}"]
refresh: true

description: |
  packages of Python in a virtual environment, or in the system's interpreter

  pip runs when a requirement or a dependency is not satisfied, when a package is not from the declared URL or differs from its
  directory, and on a refresh. ensure: absent removes the environment. With system, packages or
  requirements, it removes only these packages. The file settle-installed.txt in the environment saves asking pip in each run.
  settle writes it only when pip runs, so refresh an environment that was made by hand once, with apply --refresh.
example: |
  - /srv/shop-venv: {requirements: /srv/shop/requirements.txt, packages: [gunicorn==23.0.0], user: shop}
vars:
  virtualenv:
    type: string
    default: ${var.name}
    description: the absolute path of the environment, which settle creates
  system:
    default: false
    compare: false
    description: install without an environment; the name is then free. Debian 12 and other externally managed systems refuse that, unless options has --break-system-packages
  packages:
    type: list
    adds: true
    pattern: '^[^-\s].*$'
    description: requirements such as flask or flask==3.0.3. A package that leaves the list stays installed
  requirements:
    type: string
    pattern: '^/.+$'
    compare: false
    description: the absolute path of a requirements file. pip reads it, with the files that it includes
  upgrade:
    default: false
    compare: false
    description: keep the packages at the newest versions that the requirements allow. Each run asks the index. It needs pip 22.2
  user:
    type: string
    description: the user who owns the environment and runs pip. pip always runs with the umask 022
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
check:
  - that: var.system or var.virtualenv matches '^/.*[^/]$'
    message: 'the name or virtualenv has to be the absolute path of the environment, without / at its end; system: true installs without an environment'
  - that: not var.system or (var.virtualenv == var.name and not (var.name matches '^/') and (var.user ?? "") == "")
    message: the system's interpreter has no environment, so the resource takes no path as name, no virtualenv and no user
  - that: not var.system or len(var.packages ?? []) > 0 or (var.requirements ?? "") != ""
    message: name packages or requirements to install
after: [package#python3, package#python3-venv, '${var.system ? "package#python3-pip" : ""}', '${var.requirements ?? (var.system ? "" : var.virtualenv)}', 'user#${var.user ?? "root"}']
needs: {users: '${var.user ?? ""}', paths: '${var.requirements ?? ""}', programs: "${var.python}"}
files: [../shared/owner.sh, ../shared/listing.sh]
program: pip.sh
undo: true
list: true
run_as: '${(var.user ?? "") == "" ? "" : "root"}'
identity: [virtualenv]
owns: ['${var.virtualenv matches "^/" ? var.virtualenv : ""}']
refresh: true

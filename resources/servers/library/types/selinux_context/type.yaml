description: |
  the SELinux type that the policy gives to paths. The files that exist get it too

  A rule for a directory comes before the local rules for paths below it, so these keep their effect. When a rule goes, its files get the label that the policy then has for them.
example: |
  - /srv/www(/.*)?: {setype: httpd_sys_content_t}
  - uploads: {target: "/srv/www/uploads(/.*)?", setype: httpd_sys_rw_content_t}
vars:
  target: {type: string, default: "${var.name}", description: "a regular expression for the whole path, as in semanage fcontext; by default the name. DIRECTORY(/.*)? is a directory with all that is below it"}
  setype: {type: string, pattern: '^[A-Za-z][\w.-]*$', description: "the type, such as httpd_sys_content_t"}
  kind: {enum: [any, file, directory, link, socket, pipe, block, character], default: any, description: the kind of entry for which the rule holds}
  relabel: {type: bool, default: true, compare: false, description: "look at each file that matches, in each run, and repair its label"}
  force: {type: bool, default: false, compare: false, description: "accept a rule that matches files which a boot or a login needs, such as /etc"}
check:
  - {that: 'var.target matches "^/[!-~]*$"', message: 'target, or else the name, starts with a slash, as in /srv/www(/.*)?. Write \s for a blank, and .+ for a letter outside of ASCII'}
  - {that: 'var.target == "/" || !(var.target matches "//|/$|/[(]/|/[*]$")', message: "no path would match: a directory with all that is below it is written /srv/www(/.*)?"}
  - {that: 'var.ensure == "absent" || var.setype != nil', message: "setype is missing: name the type, such as httpd_sys_content_t"}
program: semanage.sh
undo: true
files: [../shared/semanage.sh, ../shared/store.py, ../shared/system.py]
run_as: root
needs: {programs: semanage}
identity: [target, kind]
prune: true
# A package may bring its own part of the policy. The others make files without asking the policy for their labels.
after: [package, mount, git, pip]
before: [service]

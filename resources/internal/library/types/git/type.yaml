description: |
  a checkout of a git repository at a tag, a branch or a commit

  The plan shows both commits. Submodules follow, and files that git does not track stay. A tag that the remote moves is not
  noticed. While the commit is right, local changes are only a warning.
example: |
  - /srv/shop: {url: "https://git.example.org/shop.git", ref: v1.4.0, user: shop}
vars:
  path:
    type: string
    default: ${var.name}
    pattern: '^/.*[^/]$'
    description: the absolute path of the checkout. It has to be missing, empty or a checkout
  url:
    type: string
    pattern: '^[^-\s].*$'
    description: the repository, as git clone takes it
  ref:
    default: HEAD
    pattern: '^[^-\s*?:~^\[\\][^\s*?:~^\[\\]*$'
    compare: false
    description: a tag, a branch or a commit; HEAD is the default branch. The remote is asked only for a branch, or a ref that the checkout lacks
  user:
    type: string
    description: the user who owns the checkout and runs git. settle creates the directory for this user
  force:
    default: false
    compare: false
    description: discard local changes and commits. Without it they stop an update and a removal
  update:
    default: true
    compare: false
    description: follow a branch to its newest commit
  depth:
    type: int
    compare: false
    description: fetch only this many commits of a tag or a branch
  username:
    default: git
    compare: false
    description: the login for password
  password:
    type: string
    secret: true
    compare: false
    description: a password or token for https. It is not stored in the checkout
  accept_host_key:
    default: false
    compare: false
    description: trust the key of an ssh server that is not known yet
check:
  - that: var.ensure == "absent" or (var.url ?? "") != ""
    message: a checkout needs url
  - that: not ((var.url ?? "") matches '^https?://[^/]*@')
    message: git would show and store a token or password in url, so move what stands before @ to username and password
after: [package#git, 'user#${var.user ?? "root"}', "${var.url ?? var.path}"]
program: git.sh
run_as: '${(var.user ?? "") == "" ? "" : "root"}'
identity: [path]
owns: ["${var.path}"]

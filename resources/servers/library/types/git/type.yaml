description: |
  a checkout of a git repository at a tag, a branch or a commit

  The plan shows both commits. Files that git does not track stay, unless force lets a commit overwrite them. A tag that the remote
  moves is not noticed while it is checked out. If the commit is right, local changes are kept, and the resource is unmet.
  A change of a file's mode does not count as a local change.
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
    description: the repository, as git clone takes it. When it changes, the tags that the new repository does not share move to refs/settle/former
  ref:
    default: HEAD
    pattern: '^[^-\s*?:~^\[\\][^\s*?:~^\[\\]*$'
    compare: false
    description: a tag, a branch or a commit; HEAD is the default branch. A checkout that has the tag or the commit needs no remote. On a switch to a tag that exists locally, the remote's tag wins if the remote answers
  user:
    type: string
    description: the user who owns the checkout and runs git. settle creates the directory for this user
  force:
    default: false
    compare: false
    description: discard local changes and commits, and untracked files that a commit or a removal would destroy. settle backs up the files. Without force they stop an update and a removal; ignored files, other worktrees, and commits that only a tag or a submodule holds stop a removal
  update:
    default: true
    compare: false
    description: follow a branch to its newest commit
  depth:
    type: int
    compare: false
    description: fetch only this many commits of a tag or a branch
  submodules:
    type: bool
    compare: false
    description: false leaves the submodules alone. Otherwise they follow the commit, and missing submodules are also fetched while the commit is right
  username:
    default: git
    compare: false
    description: the login for password
  password:
    type: string
    secret: true
    compare: false
    description: a password or token for https. It is not stored in the checkout
  key_file:
    type: string
    pattern: '^/.+$'
    compare: false
    description: the absolute path of a private key for ssh, such as a deploy key. It has no passphrase, and user can read it
  host_key:
    type: list
    pattern: '^(ssh|ecdsa|sk)-\S+ AAAA[A-Za-z0-9+/=]+( .*)?$'
    compare: false
    description: the public keys of the ssh server, such as "ssh-ed25519 AAAA…". No other key is accepted, also for submodules. Without it, ssh reads the known_hosts of user
  accept_host_key:
    default: false
    compare: false
    description: trust the key of an ssh server that is not known yet
check:
  - that: var.ensure == "absent" or (var.url ?? "") != ""
    message: a checkout needs url
  - that: not ((var.url ?? "") matches '^https?://[^/]*@')
    message: git would show and store a token or password in url, so move what stands before @ to username and password
  - that: not (var.accept_host_key and len(var.host_key ?? []) > 0)
    message: host_key accepts no other key, so remove accept_host_key
after: [package#git, 'user#${var.user ?? "root"}', "${var.url ?? var.path}"]
needs: {users: '${var.user ?? ""}', paths: '${var.key_file ?? ""}', programs: git}
files: [../shared/owner.sh, ../shared/listing.sh]
program: git.sh
undo: true
list: true
run_as: '${(var.user ?? "") == "" ? "" : "root"}'
identity: [path]
owns: ["${var.path}"]

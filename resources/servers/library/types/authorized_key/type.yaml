description: |
  ssh keys that may log in as a user, beside the other keys of the account

  The other lines of authorized_keys stay. The user must not have ssh_keys, which is the whole file. A key that leaves
  the manifest is revoked, even without prune.

  It needs root, and creates .ssh and authorized_keys if they are missing. In a home, settle writes with the user's permissions and
  follows no symlink, so the user must be able to write there. The key is unmet if sshd would ignore the file. key cannot be a URL.

  Before you change path to another name of the same file, as through a symlink, run settle forget for the resource. Otherwise settle
  revokes the key, and the run fails.
example: |
  - backup:
      user: deploy
      key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU backup
      options: [restrict, from="192.0.2.7"]
vars:
  user: {type: string, required: true, pattern: '^[^\s:/]+$', description: the name of the account}
  key:
    type: list
    required: true
    description: the line of a .pub file, a text of several such lines, or a list. A line may begin with options
  options:
    type: list
    compare: false
    description: options of sshd for each key, such as restrict. A key that has other options in the file gets the declared ones, or none
  comment:
    type: string
    pattern: '^[^\r\n]*$'
    compare: false
    description: the comment of each key. Without it, a key that is in the file keeps its comment
  path:
    type: path
    pattern: '^/.*[^/\n]$'
    description: |
      the file, where AuthorizedKeysFile of sshd names another one than .ssh/authorized_keys in the home

      An existing file keeps its mode. A new file belongs to the owner of its directory. settle follows a link only in a directory to which root alone can write.
check:
  - that: not (string(var.user) matches '^[0-9]+$')
    message: user is the name of the account, and not its uid
after: ["user#${var.user}"]
needs: {users: '${var.ensure == "present" ? var.user : ""}'}
program: key.sh
files: [../shared/key-file.sh, ../shared/key-file.awk]
x-settle-keys: login # internal to settle: a copy of this type may not work with another release
x-settle-access: {remove: true}
identity: [user, path, key]
run_as: root
prune: true
undo: true

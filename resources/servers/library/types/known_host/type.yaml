description: |
  the public keys by which ssh recognises a server, in known_hosts

  A declared key replaces the host's other keys of the same type, also under a hashed name. All other lines stay.

  It needs root, and runs before git resources. To remove all keys of a server, write ensure: absent without key.
example: |
  - git.example.org:
      key: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL1xcy6SudnbA2gSLttyqoKDMk+s112+iK+QrJWIHAsU
vars:
  host:
    type: string
    default: ${var.name}
    description: one name, address or pattern. With another port than 22 it is "[NAME]:PORT"
  key:
    type: list
    description: |
      the line of the server's .pub file, the output of ssh-keyscan, or a list of these

      A line may begin with @cert-authority or @revoked. Without key, `ensure: absent` removes all keys of the host that have no such marker.
  user:
    type: string
    pattern: '^[^\s:/]+$'
    description: the user whose .ssh/known_hosts gets the keys. Without it, they go to /etc/ssh/ssh_known_hosts, which counts for all users
  path:
    type: path
    pattern: '^/.*[^/\n]$'
    description: another file. A new file belongs to the owner of its directory
  hash:
    default: false
    compare: false
    description: store the name as a hash, as HashKnownHosts does. With false, a name that is hashed stays so
check:
  - that: var.ensure == "absent" or var.key != nil
    message: a known host needs key; ssh-keyscan prints it
  - that: string(var.host) matches '^([\\w.*?-]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[\\w:.%*?]*|\\[[\\w.:%*?-]+\\]:[0-9*]+)$' and not (string(var.host) endsWith "]:22")
    message: the host is one name or address, or "[NAME]:PORT" for another port than 22; for several names use for_each
  - that: not (var.hash and string(var.host) matches '[*?]')
    message: ssh cannot match a pattern that is hashed, so remove hash
after: [package#openssh-client, package#openssh-clients, "user#${var.user}"]
before: [git]
needs: {users: '${var.ensure == "present" ? (var.user ?? "") : ""}'}
program: host.sh
files: [../shared/key-file.sh, ../shared/key-file.awk]
x-settle-keys: host # internal to settle: a copy of this type may not work with another release
identity: [host, user, path, key]
run_as: root
prune: true
undo: true

description: |
  a role of the local PostgreSQL server

  settle logs in as postgres through the socket. A role that owns objects cannot be removed.
example: |
  - shop: {password: correct-horse, member_of: [pg_monitor]}
vars:
  password:
    type: string
    secret: true
    description: >-
      the password or its SCRAM verifier; "" removes the password. No log gets it. On a machine without perl the server hashes
      a new password, so its module passwordcheck applies, and PostgreSQL 10 can compare only a verifier.
      A password that is stored as MD5 is hashed again with SCRAM if pg_hba.conf asks for scram-sha-256
  login: {default: true, description: whether the role may log in}
  superuser: {type: bool, description: whether the role may do everything}
  createdb: {type: bool, description: whether the role may create databases}
  createrole: {type: bool, description: whether the role may create roles}
  replication: {type: bool, description: whether the role may start replication}
  inherit: {type: bool, description: whether the role has the rights of those that it is a member of}
  bypassrls: {type: bool, description: whether the role bypasses row security}
  connection_limit: {type: int, description: how many connections the role may have; -1 is no limit}
  member_of:
    type: list
    adds: true
    pattern: '^.+$'
    description: roles that it is a member of. An item that you delete from the list is revoked. Other memberships stay
  port: {type: int, description: the port of the server on a machine that has several}
check:
  - that: len(var.name) <= 63
    message: PostgreSQL would cut a name that is longer than 63 bytes
  # Debian's psql takes 0 for the default server.
  - that: (var.port ?? 0) >= 0 && (var.port ?? 0) <= 65535 || var.ensure == "absent"
    message: a port is a number from 1 to 65535
after: [package#postgresql, package#postgresql-server, service#postgresql, '${map(var.member_of ?? [], {"postgres_role#" + #})}']
program: role.sh
get_many: true
undo: true
list: true
files: [../shared/postgres.sh, ../shared/listing.sh, ../shared/postgres-list.sh]
run_as: postgres
identity: [name, port]
x-settle-access: {close: {login: false}} # internal to settle

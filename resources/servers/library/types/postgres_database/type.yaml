description: |
  a database of the local PostgreSQL server

  settle logs in as postgres through the socket. `ensure: absent` dumps the database, and then drops it, unless it is in use.
example: |
  - shop: {owner: shop, encoding: UTF8, extensions: [pg_trgm], grants: [select on all tables in schema public to report]}
vars:
  owner: {type: string, description: the role that owns the database. Its tables keep their owners; see reassign_from}
  encoding: {type: string, description: such as UTF8. The encoding of an existing database cannot change}
  locale: {type: string, description: such as C.UTF-8. The locale of an existing database cannot change}
  template:
    type: string
    compare: false
    description: the database that a new one is a copy of. With encoding or locale it is template0
  extensions:
    type: list
    adds: true
    pattern: '^.+$'
    description: extensions that the database has. Others stay
  schemas:
    type: list
    adds: true
    pattern: '^.+$'
    description: schemas that the database has. A new one belongs to the owner of the database. Others stay
  grants:
    type: list
    adds: true
    pattern: '^.+$'
    description: >-
      rights as in SQL, with names as they are: "all privileges on database shop to app" or just "connect, create to app", "all on schema public to app, migrate",
      "select on all tables in schema public to report", "usage on all sequences in schema public to app", "usage on sequence public.visits_id_seq to app", or
      "select, insert on table public.visits to report". A right on tables or sequences includes usage of their schema, and "all tables"
      includes those that are created later. Since PostgreSQL 15, only the owner creates tables without a right on the schema.
      An item is revoked when you delete it, or the whole resource. Other grants stay
  reassign_from:
    type: list
    adds: true
    pattern: '^.+$'
    description: roles whose tables and other objects in this database go to its owner, such as the previous owner
  port: {type: int, description: the port of the server on a machine that has several}
  backup:
    type: bool
    compare: false
    description: whether to dump the database into the backup of the run before it is dropped (default true). If the dump fails, the database stays
check:
  - that: len(var.name) <= 63
    message: PostgreSQL would cut a name that is longer than 63 bytes
  # Debian's psql takes 0 for the default server.
  - that: (var.port ?? 0) >= 0 && (var.port ?? 0) <= 65535 || var.ensure == "absent"
    message: a port is a number from 1 to 65535
  - that: var.reassign_from == nil || (var.owner != nil && !(var.owner in var.reassign_from))
    message: reassign_from needs an owner, which is not one of its roles
  - that: 'all(var.grants ?? [], string(#) matches "^(?i)((all|connect|create|temp|temporary)(, *(all|connect|create|temp|temporary))*( privileges)?|[a-z]+(, *[a-z]+)*( privileges)? on .+) to .+$")'
    message: >-
      grant "${find(var.grants, not (string(#) matches "^(?i)((all|connect|create|temp|temporary)(, *(all|connect|create|temp|temporary))*( privileges)?|[a-z]+(, *[a-z]+)*( privileges)? on .+) to .+$"))}":
      write PRIVILEGES [on OBJECT] to ROLES, without GRANT, quotes, options or a semicolon.
      OBJECT is a single database NAME, schema NAME, table SCHEMA.NAME, sequence SCHEMA.NAME, all tables in schema NAME or all sequences in schema NAME
after:
  - package#postgresql
  - package#postgresql-server
  - service#postgresql
  - postgres_role
  - '${var.template != nil ? ["postgres_database#" + var.template] : []}'
  - '${var.locale != nil ? ["locale"] : []}'
program: database.sh
get_many: true
undo: true
list: true
files: [../shared/postgres.sh, ../shared/listing.sh, ../shared/postgres-list.sh]
run_as: postgres
identity: [name, port]
x-settle-access: {uses: {owner: postgres_role}, revoke: grants} # internal to settle

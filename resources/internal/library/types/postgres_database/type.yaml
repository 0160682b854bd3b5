description: |
  a database of the local PostgreSQL server

  settle logs in as postgres through the socket. `ensure: absent` drops the database with its data, unless it is in use.
example: |
  - shop: {owner: shop, encoding: UTF8, extensions: [pg_trgm], grants: [connect to report]}
vars:
  owner: {type: string, description: the role that owns the database}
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
  grants:
    type: list
    adds: true
    pattern: '^(?i)(all|connect|create|temp|temporary)(, *(all|connect|create|temp|temporary))* to .+$'
    description: rights on the database itself, such as "connect, create to shop" or "all to admin". Other grants stay
  port: {type: int, description: the port of the server on a machine that has several}
check:
  - that: len(var.name) <= 63
    message: PostgreSQL would cut a name that is longer than 63 bytes
after: [package#postgresql, package#postgresql-server, service#postgresql, postgres_role]
program: database.sh
run_as: postgres
identity: [name, port]

description: |
  a database of the local MariaDB or MySQL server

  settle logs in as root through the socket, or as /root/.my.cnf says. `ensure: absent` dumps the database, and then drops it.
example: |
  - shop: {encoding: utf8mb4}
vars:
  encoding:
    type: string
    pattern: '^\w+$'
    description: the character set, such as utf8mb4. That of an existing database is not changed, because its tables would keep theirs
  collation:
    type: string
    pattern: '^\w+$'
    description: such as utf8mb4_unicode_ci. That of an existing database is not changed either
  backup:
    type: bool
    compare: false
    description: whether to dump the database into the backup of the run before it is dropped (default true). If the dump fails, the database stays
after: [package#mariadb-server, package#default-mysql-server, package#mysql-server, service#mariadb, service#mysql, service#mysqld]
program: database.sh
get_many: true
undo: true
list: true
files: [../shared/mysql.sh, ../shared/listing.sh, ../shared/mysql-list.sh, ../shared/many.sh]
run_as: root

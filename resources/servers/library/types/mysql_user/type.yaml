description: |
  an account of the local MariaDB or MySQL server

  settle logs in as root through the socket, or as /root/.my.cnf says. It refuses a change that would end that login. No log of
  the server gets a password, except the general log if that login lacks the privilege SUPER. Roles and grants on columns or routines stay.
  MySQL does not report `all on *.*`, so list those privileges there.

  When the resource leaves the manifest, settle locks an account that it has created, which needs MariaDB 10.4 or MySQL 5.7. A password
  lifetime of 50,000 days or more marks that lock, and declaring the account again lifts only such a lock.
example: |
  - shop: {password: correct-horse, grants: ["all on shop.*", "select, insert on stats.visits"]}
vars:
  user:
    type: string
    default: ${var.name}
    description: the name of the account
  host:
    default: localhost
    pattern: '^\S+$'
    description: where the user connects from; % stands for any characters
  password:
    type: string
    secret: true
    pattern: '.'
    description: >-
      the password, or its hash for mysql_native_password (* and 40 digits). A new account needs a password or socket.
      On MariaDB, the account keeps its plugin and its other ways of logging in
  socket:
    type: bool
    description: whether the system's user of the same name logs in through the socket without a password. MySQL allows this or a password, MariaDB both
  grants:
    type: list
    pattern: '^[A-Za-z_]+([ ,]+[A-Za-z_]+)* (on|ON) .+\.[^.]+$'
    description: >-
      all its rights on databases and tables, such as "select, grant option on shop.*"; others are revoked.
      In the database of DATABASE.*, * stands for any characters and ? for one; _ and % stand for themselves.
      A name in backquotes, and "with grant option" at the end, mean what they mean in SQL
after:
  [package#mariadb-server, package#default-mysql-server, package#mysql-server, service#mariadb, service#mysql, service#mysqld, mysql_database]
program: user.sh
get_many: true
undo: true
list: true
files: [../shared/mysql.sh, ../shared/listing.sh, ../shared/mysql-list.sh, ../shared/many.sh]
run_as: root
identity: [user, host]
x-settle-access: {close: {closed: true}} # internal to settle; see closing.sh

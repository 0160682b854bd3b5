description: |
  an account of the local MariaDB or MySQL server

  settle logs in as root through the socket, or as /root/.my.cnf says. It refuses a change that would end that login. The server
  gets only the hash of a password. Roles and grants on columns or routines stay. MySQL does not report `all on *.*`, so list
  those privileges there.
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
    description: the password. A new account needs one
  grants:
    type: list
    pattern: '^[A-Za-z_]+([ ,]+[A-Za-z_]+)* (on|ON) .+\.[^.]+$'
    description: >-
      all its rights on databases and tables, such as "select, grant option on shop.*"; others are revoked.
      In the database of DATABASE.*, * stands for any characters and ? for one; _ and % stand for themselves
after:
  [package#mariadb-server, package#default-mysql-server, package#mysql-server, service#mariadb, service#mysql, service#mysqld, mysql_database]
program: user.sh
run_as: root
identity: [user, host]

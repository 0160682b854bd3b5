# A dump is refused if my.cnf limits it, as with no-data or ignore-table.
- name: a database with an odd name
  offline: true
  packages: mariadb-server
  shares: mariadb
  files:
    drop.yaml: |
      resources:
        - mysql_database:
            - it's `5%` $a \b: {ensure: absent}
  setup: systemctl start mariadb
  resources: |
    - mysql_database:
        - it's `5%` $a \b: {encoding: utf8, collation: utf8_bin}
        - plain: {}
  rights: only root may
  waives:
    edit: it reads no file of the project
    secret: it has no secret property
    conflict: a database is named by its resource, and the loader refuses a name twice
  verify: mariadb -rNe 'SELECT schema_name, default_collation_name FROM information_schema.schemata' | grep -F "it's \`5%\` \$a \\b	utf8mb3_bin"
  drift: mariadb -e 'DROP DATABASE plain'
  then:
    - {do: "sed -i 's/utf8,/latin1,/' settle.yaml", refused: encoding utf8mb3 → latin1}
    - resources: |
        - mysql_database: [new: {encoding: utf9}]
      refused: Unknown character set
    # A failed dump keeps the database. The printed command brings a dropped one back, with its routines.
    - do: |
        sql() { mariadb -N --default-character-set=utf8mb4 -e "$1" "it's \`5%\` \$a \\b"; }
        sql "CREATE TABLE t (s text CHARSET utf8mb4, b blob); INSERT INTO t VALUES ('🐘', 0x00ff); CREATE FUNCTION f() RETURNS int RETURN 7;
          CREATE TABLE gone (n int); CREATE VIEW broken AS SELECT n FROM gone; DROP TABLE gone"
        settle apply drop.yaml | grep 'its backup has failed'; sql 'DROP VIEW broken'
        printf '[mysqldump]\nno_data\n' >/etc/mysql/conf.d/part.cnf
        settle apply drop.yaml | grep 'could be incomplete.*: no-data'; rm /etc/mysql/conf.d/part.cnf
        settle apply drop.yaml >out; sql 'SELECT 1' 2>&1 | grep 'Unknown database'
        sh -ec "$(sed -n 's/.*to load it, run: //p' out)"
        test "$(sql 'SELECT CONCAT(s, HEX(b), f()) FROM t')" = 🐘00FF7
      shows: ["settle first dumps its data"]
      resources: |
        - mysql_database:
            - it's `5%` $a \b: {ensure: absent}
      verify: mariadb -Ne 'SHOW DATABASES' >list; grep -x plain list && ! grep '^it.s' list
  kept: [mysql_database#plain]

- name: a database that was made by hand
  offline: true
  packages: mariadb-server
  shares: mariadb
  setup: systemctl start mariadb
  by_hand: mariadb -e 'CREATE DATABASE made CHARACTER SET utf8mb4 COLLATE uca1400_ai_ci'
  resources: |
    - mysql_database: [made: {encoding: UTF8MB4, collation: uca1400_ai_ci}]

- name: a database with an odd name
  offline: true
  packages: mariadb-server
  shares: mariadb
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
    - resources: |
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

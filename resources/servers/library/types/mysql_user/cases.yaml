- name: an account with an odd name and password
  offline: true
  packages: mariadb-server
  shares: mariadb
  files:
    password: hunter2-of-my '"$x %s \ ä
    as: |
      MYSQL_PWD=$(cat password)$2 mariadb -N -u "it's \`5%\` \$a \\b" -e "$1"
  setup: |
    systemctl start mariadb; ln -s "$(mariadb -Ne 'SELECT @@datadir')" data
    mariadb -e "CREATE DATABASE \`sh'o p\`; CREATE DATABASE stats; CREATE TABLE stats.visits (n int); SET GLOBAL general_log_file = 'general.log', general_log = 1"
  resources: |
    - mysql_user:
        - shop:
            user: it's `5%` $a \b
            password: hunter2-of-my '"$x %s \ ä
            grants: ["all on sh'o p.*", "SELECT, insert ON stats.visits"]
        - remote: {user: shop, host: 10.%, password: hunter2-of-my-other}
  rights: only root may
  secret: hunter2-of-my
  waives: {edit: it reads no file of the project}
  verify: |
    sh as "INSERT INTO stats.visits VALUES (1); CREATE OR REPLACE TABLE \`sh'o p\`.t (n int)"
    test -z "$(grep -E 'hunter2-of-my|IDENTIFIED' data/general.log)"
  drift: mariadb -e "ALTER USER shop@'10.%' IDENTIFIED BY 'by hand'; SET GLOBAL general_log = 0"; rm data/general.log; mariadb -e 'SET GLOBAL general_log = 1'
  then:
    - do: sed -i 's/ä$/ä2/; s/all on/select, grant option on/' settle.yaml
      shows: [password differs, "all on sh'o p.*"]
      undone: sh as "CREATE OR REPLACE TABLE \`sh'o p\`.t (n int)" && ! sh as 'SELECT 1' 2
      verify: sh as "SELECT * FROM \`sh'o p\`.t" 2 && ! sh as "DROP TABLE \`sh'o p\`.t" 2 && ! sh as 'SELECT 1'
    - do: | # an undo record does not have the unchanged password
        sed -i 's/SELECT, insert ON/SELECT ON/' settle.yaml
      verify: |
        test -z "$(grep -r hunter2-of-my state; cat state/*/undo/*/log | grep -o '"state":"[^"]*' | cut -c10- | base64 -d | grep hunter2-of-my)"
      undone: sh as 'INSERT INTO stats.visits VALUES (2)' 2
    - resources: |
        - mysql_user: [app: {password: hunter2-of-my-app, grants: ['all on a_5%\b.*', "all on log_*.*"]}]
      do: mariadb -e "CREATE USER app@localhost; GRANT ALL ON a_5.* TO app@localhost"
      shows: ["all on a?5.*"]
      verify: |
        create() { MYSQL_PWD=hunter2-of-my-app mariadb -u app -e "CREATE DATABASE IF NOT EXISTS \`$1\`"; }
        create 'a_5%\b' && create log_1 && ! create 'ax5%\b' && ! create 'a_50\b' && ! create logs && ! create ax5
    - do: | # a capture declares it as it is
        cd "$(mktemp -d)"; ssh-keygen -q -t ed25519 -N '' -f key
        settle capture --identity key 'mysql_user#app' 'mysql_database#stats' | grep '^nothing to do'
        grep 'all on .*log' captured/databases.yaml && test -s secrets/databases.yaml.age
      stable: true
    - resources: |
        - mysql_user:
            - app: {password: hunter2-of-my-app, grants: ['all on `stats`.* with grant option', 'replication client, replica monitor on *.*']}
            - hashed: {password: '*14E65567ABDB5135D0CFD9A70B3032C179A49EE7'}
            - daemon: {socket: true}
            - both: {password: hunter2-of-my-both, grants: []}
            - curve: {password: hunter2-of-my-curve}
      do: |
        mariadb -e "INSTALL SONAME 'auth_ed25519'; CREATE USER curve@localhost IDENTIFIED VIA ed25519 USING PASSWORD('old');
          CREATE USER \`both\`@localhost IDENTIFIED VIA unix_socket OR mysql_native_password USING PASSWORD('old');
          GRANT SELECT (n), DELETE ON stats.visits TO \`both\`@localhost"
      shows: [delete on stats.visits]
      verify: |
        MYSQL_PWD=hunter2-of-my-app mariadb -u app -e 'SELECT * FROM stats.visits'
        MYSQL_PWD=secret mariadb -u hashed -e 'DO 0'
        setpriv --reuid daemon mariadb -u daemon -e 'DO 0'
        MYSQL_PWD=hunter2-of-my-both mariadb -u both -e 'SHOW GRANTS' >shown
        grep unix_socket shown
        grep 'GRANT SELECT (.n.) ON' shown
        MYSQL_PWD=hunter2-of-my-curve mariadb -u curve -e 'SHOW GRANTS' | grep ed25519
    - resources: |
        - mysql_user: [checked: {password: hunter2-of-my-Strong}]
      do: |
        mariadb -e "INSTALL SONAME 'simple_password_check'; INSTALL SONAME 'sql_errlog'"
        mkdir weak; sed s/-Strong// settle.yaml >weak/settle.yaml
        SETTLE_STATE_DIR=$PWD/weak/state settle apply weak/settle.yaml 2>&1 | grep 'does not satisfy'
      verify: |
        MYSQL_PWD=hunter2-of-my-Strong mariadb -u checked -e 'DO 0'
        grep 'SET PASSWORD' data/sql_errors.log
        ! grep hunter2-of-my data/general.log data/sql_errors.log
    - resources: |
        - mysql_user: [app: {grants: [all on stats.* to app]}]
      do: mariadb -e "UNINSTALL SONAME 'simple_password_check'"
      refused: write PRIVILEGES on DATABASE.TABLE
    - resources: |
        - mysql_database: [due: {}]
        - mysql_user: [app: {grants: [selct on stats.*]}]
      refused: does not understand GRANT SELCT
    - resources: |
        - mysql_user: [app: {grants: [select on stats.vists]}]
      refused: there is no table `stats`.`vists`
    - resources: |
        - mysql_user: [open: {}]
      refused: a new account needs a password
    - resources: |
        - mysql_user: [root: {ensure: absent}]
      refused: would lose its access
    - resources: |
        - mysql_user:
            - root: {password: hunter2-of-my-root}
            - shop: {host: 10.%, ensure: absent}
      verify: test -z "$(mariadb -Ne "SELECT 1 FROM mysql.user WHERE User = 'shop'")" && mariadb -e 'SELECT 1'
    - resources: |
        - mysql_user: [root: {password: hunter2-of-my-root}]
      do: mariadb -e "ALTER USER root@localhost IDENTIFIED BY 'old'"; printf '[client]\npassword=old\n' >/root/.my.cnf
      refused: would lose its access
      verify: HOME=/root mariadb -e 'DO 0'
    - do: "sed -i 's/-root}/-root, socket: true}/' settle.yaml"
      verify: rm -f /root/.my.cnf && mariadb -e 'DO 0'
  kept: [mysql_user#shop]

- name: an account that leaves the manifest is locked
  offline: true
  packages: mariadb-server
  shares: mariadb
  setup: systemctl start mariadb
  by_hand: mariadb -e "CREATE USER barred@localhost ACCOUNT LOCK"
  resources: |
    - mysql_user: [barred: {}]
  then:
    - do: |
        accounts() { echo "resources: [mysql_user: [barred: {}, $1]]" >ends.yaml; settle apply --state-dir $2 ends.yaml; }
        show() { mariadb -Ne "SHOW CREATE USER $1@localhost"; }
        accounts 'ben: {password: horse}' first; mariadb -e 'ALTER USER ben@localhost PASSWORD EXPIRE INTERVAL 90 DAY'
        accounts '' first; MYSQL_PWD=horse mariadb -u ben -e 'DO 0' 2>&1 | grep locked
        accounts 'ben: {password: horse}' lost; MYSQL_PWD=horse mariadb -u ben -e 'DO 0'
        show ben | grep 'INTERVAL 90 DAY'; show barred | grep 'ACCOUNT LOCK'
        accounts 'app: {password: horse}' wider # a lock of app@localhost would shut app@% out
        accounts 'app: {password: horse, host: "%"}' wider | grep 'unmet/mysql_user#app.*shut out'
        MYSQL_PWD=horse mariadb -u app -e 'DO 0'
      stable: true
    - do: | # a deleted property is unmet while it gives access
        account() { echo "resources: [mysql_user: [cy: {$1}]]" >ends.yaml; settle apply --state-dir dropped ends.yaml; }
        unmet() { account "$1" | grep -o '[a-z]* has left the manifest' | cut -d' ' -f1 | sort -u | xargs; }
        account 'password: horse, socket: true, grants: [select on mysql.*]'
        test "$(unmet '')" = 'grants password socket'
        test "$(unmet 'socket: true, grants: []')" = password
        mariadb -e 'ALTER USER cy@localhost IDENTIFIED VIA unix_socket'; account 'socket: true'
      stable: true

- name: accounts that were made by hand
  offline: true
  packages: mariadb-server
  shares: mariadb
  setup: systemctl start mariadb
  by_hand: |
    mariadb -e "INSTALL SONAME 'auth_ed25519'; CREATE USER made@localhost IDENTIFIED VIA ed25519 USING PASSWORD('by hand') OR unix_socket;
      GRANT REPLICATION CLIENT ON *.* TO made@localhost; GRANT ALL ON made_1.* TO made@localhost"
  resources: |
    - mysql_user: [made: {password: by hand, socket: true, grants: [replication client on *.*, 'all privileges on `made_1`.*']}]

- name: one account twice
  resources: |
    - mysql_user:
        - shop: {}
        - again: {user: shop}
  conflict: [mysql_user#shop, mysql_user#again]

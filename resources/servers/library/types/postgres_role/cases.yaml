- name: roles with odd names and passwords
  offline: true
  packages: postgresql
  shares: postgresql
  files:
    password: hunter2-of-pg '"$x %s \ ä ﬁ
    login: |
      PGPASSWORD=$(cat password)$1 psql -XAt -h 127.0.0.1 -U "it's \"5%\" \$a \\b" -c 'SELECT 1' postgres
  setup: |
    systemctl start postgresql
    su postgres -c "psql -Xq -c 'ALTER SYSTEM SET log_statement = \"all\"' -c 'SELECT pg_reload_conf()' -c 'CREATE ROLE found IN ROLE pg_monitor'"
  resources: |
    - postgres_role:
        - it's "5%" $a \b:
            password: hunter2-of-pg '"$x %s \ ä ﬁ
            member_of: [read ers]
            createdb: true
        - read ers: {login: false}
        - found: {connection_limit: 5, member_of: [pg_signal_backend]}
  shows: [connection_limit -1 → 5, login false → true]
  may_run: ['postgres_role#it''s "5%" $a \b']
  rights: only root may
  secret: hunter2-of-pg
  waives:
    edit: it reads no file of the project
    conflict: a role is named by its resource, and the loader refuses a name twice
  verify: |
    sh login
    su postgres -c "psql -XAt -c \"SELECT pg_has_role('found', 'pg_monitor', 'member')\"" | grep -x t
    test -z "$(grep -rE --exclude-dir=undo 'hunter2-of-pg|SCRAM-SHA' /var/log/postgresql state)"
    test -z "$(grep -r hunter2-of-pg state; cat state/*/undo/*/log | grep -o '"state":"[^"]*' | cut -c10- | base64 -d | grep hunter2-of-pg)"
  undone: |
    su postgres -c "psql -XAt -c \"SELECT rolconnlimit, pg_has_role(oid, 'pg_signal_backend', 'member') FROM pg_roles WHERE rolname = 'found'\"" | grep -x -e '-1|f'
  drift: su postgres -c "psql -X -c 'ALTER ROLE \"read ers\" LOGIN'"
  then:
    - do: sed -i 's/ﬁ$/ﬁ2/' settle.yaml
      shows: [password differs]
      verify: sh login 2 && ! sh login
      undone: sh login && ! sh login 2
    - do: | # an undo record does not have the unchanged password
        sed -i 's/createdb: true/createdb: false/' settle.yaml
      verify: |
        test -z "$(grep -r hunter2-of-pg state; cat state/*/undo/*/log | grep -o '"state":"[^"]*' | cut -c10- | base64 -d | grep hunter2-of-pg)"
      undone: sh login 2
    - do: | # a role that leaves the manifest loses its login, unless it owns a declared database
        roles() { echo "resources: [postgres_database: [shop: {owner: shop}], postgres_role: [$1]]" >ends.yaml; settle apply ends.yaml; }
        logins() { su postgres -c "psql -XAt -c \"SELECT rolname FROM pg_roles WHERE rolcanlogin AND rolname IN ('ben', 'shop') ORDER BY 1\"" | xargs; }
        roles 'ben: {}, shop: {}'; roles 'other: {}' | grep unmet/postgres_role#shop; test "$(logins)" = shop
        roles 'ben: {}, shop: {}'; test "$(logins)" = 'ben shop'
        roles 'ben: {port: 5432}, shop: {}'; test "$(logins)" = 'ben shop'
      stable: true
    - do: | # a deleted property is unmet while it gives access
        role() { echo "resources: [postgres_role: [cy: {$1}]]" >ends.yaml; settle apply --state-dir dropped ends.yaml; }
        unmet() { role "$1" | grep -o '[a-z]* has left the manifest' | cut -d' ' -f1 | sort -u | xargs; }
        role 'password: horse, superuser: true, inherit: true, connection_limit: 3'
        test "$(unmet '')" = 'password superuser'
        test "$(unmet 'password: ""')" = superuser
        su postgres -c "psql -Xq -c 'ALTER ROLE cy NOSUPERUSER'"; role ''
        role 'password: horse'; role 'login: false'
      stable: true
    - resources: |
        - postgres_role: [restored: {password: hunter2-of-pg}]
      do: su postgres -c "psql -Xq -c \"CREATE ROLE restored LOGIN PASSWORD 'md5$(printf hunter2-of-pgrestored | md5sum | cut -c -32)'\""
      shows: [password differs]
      verify: PGPASSWORD=hunter2-of-pg psql -XAt -h 127.0.0.1 -U restored -c 'SELECT 1' postgres
    - resources: |
        - postgres_role: [weak: {password: short}]
      do: su postgres -c "psql -Xq -c 'ALTER ROLE postgres SET session_preload_libraries = passwordcheck'"
      verify: |
        su postgres -c "psql -Xq -c 'ALTER ROLE postgres RESET session_preload_libraries'"
        PGPASSWORD=short psql -XAt -h 127.0.0.1 -U weak -c 'SELECT 1' postgres
    - resources: |
        - postgres_role: [restored: {password: hunter2-of-pg-2}, found: {member_of: [restored, pg_monitr]}]
      refused: there is no role pg_monitr
      verify: 'true'
    - resources: |
        - postgres_role: [postgres: {login: false}]
      refused: has to stay a superuser
    # A deleted membership is revoked, and the membership that was given by hand stays.
    - resources: |
        - postgres_role: [reader: {member_of: [pg_read_all_data, pg_signal_backend], sensitive: true}]
    - resources: |
        - postgres_role: [reader: {member_of: [pg_signal_backend]}]
      do: su postgres -c "psql -Xq -c 'GRANT pg_monitor TO reader'"
      shows: [it is a member of pg_read_all_data]
      verify: |
        su postgres -c "psql -XAt -c \"SELECT string_agg(roleid::regrole::text, ' ' ORDER BY roleid) FROM pg_auth_members
          WHERE member = 'reader'::regrole\"" | grep -x 'pg_monitor pg_signal_backend'
      undone: su postgres -c "psql -XAt -c \"SELECT pg_has_role('reader', 'pg_read_all_data', 'member')\"" | grep -x t
    - resources: |
        - postgres_role: [found: {ensure: absent}]
      verify: test -z "$(su postgres -c 'psql -XAt -c "\du found"')"
      undone: su postgres -c "psql -XAt -c \"SELECT pg_has_role('found', 'pg_monitor', 'member')\"" | grep -x t
  kept: [postgres_role#read ers]

- name: roles that were made by hand
  offline: true
  packages: postgresql
  shares: postgresql
  setup: systemctl start postgresql
  by_hand: |
    su postgres -c "psql -Xq -c \"CREATE USER made PASSWORD 'by hand' IN ROLE pg_monitor; CREATE USER long PASSWORD '$(seq -s - 26)'\""
  resources: |
    - postgres_role:
        - made: {password: by hand, member_of: [pg_monitor]}
        - long: {password: 1-2-3-4-5-6-7-8-9-10-11-12-13-14-15-16-17-18-19-20-21-22-23-24-25-26}

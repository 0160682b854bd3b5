- name: a database after its roles
  offline: true
  packages: postgresql
  shares: postgresql
  files:
    sql: |
      cd /; setpriv --reuid postgres --regid postgres --clear-groups env PGDATABASE="db='s \"5%\" \$a \\b" psql -XAt -c "$1"
  setup: systemctl start postgresql
  resources: |
    - postgres_database:
        - db='s "5%" $a \b:
            owner: own'er
            encoding: utf-8
            locale: C
            extensions: [pg_trgm, uuid-ossp]
            grants: ["connect, temp to re port"]
    - postgres_role: [own'er: {}, re port: {}]
  rights: only root may
  waives:
    edit: it reads no file of the project
    secret: it has no secret property
    conflict: a database is named by its resource, and the loader refuses a name twice
  verify: sh sql "SELECT similarity('a', 'a'), pg_get_userbyid(datdba), datacl FROM pg_database WHERE datname = current_database()" | grep "^1|own'er|.*port.*=Tc/"
  drift: sh sql 'DROP EXTENSION pg_trgm'
  then:
    - do: "sed -i 's/connect, temp to/all to/' settle.yaml; sh sql 'CREATE EXTENSION hstore'"
      shows: [all to re port]
      verify: sh sql "SELECT has_database_privilege('re port', current_database(), 'create'), 'a=>1'::hstore" | grep ^t
    - {do: sed -i s/utf-8/LATIN1/ settle.yaml, refused: encoding UTF8 → LATIN1}
    - {do: sed -i 's/LATIN1/UTF8/; s/pg_trgm/pg_trmg/' settle.yaml, refused: the server has no extension pg_trmg}
    - resources: |
        - postgres_role: [own'er: {ensure: absent}]
      refused: it still owns objects
    - resources: |
        - postgres_role: [own'er: {ensure: absent}]
        - postgres_database:
            - db='s "5%" $a \b: {ensure: absent}
            - stays: {}
      verify: su postgres -c 'psql -XlAt' >list; grep ^stays list && ! grep ^db= list
  kept: [postgres_database#stays]

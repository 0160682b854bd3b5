- name: a database after its roles
  offline: true
  packages: postgresql
  shares: postgresql
  files:
    drop.yaml: |
      resources:
        - postgres_database:
            - db='s "5%" $a \b: {ensure: absent, port: 5432}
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
  may_run: ['postgres_database#db=''s "5%" $a \b']
  rights: only root may
  waives:
    edit: it reads no file of the project
    secret: it has no secret property
    conflict: a database is named by its resource, and the loader refuses a name twice
  verify: sh sql "SELECT similarity('a', 'a'), pg_get_userbyid(datdba), datacl FROM pg_database WHERE datname = current_database()" | grep "^1|own'er|.*port.*=Tc/"
  drift: sh sql 'DROP EXTENSION pg_trgm'
  then:
    - do: "sed -i 's/connect, temp to/all privileges to/' settle.yaml; sh sql 'CREATE EXTENSION hstore'"
      shows: [all privileges to re port]
      verify: sh sql "SELECT has_database_privilege('re port', current_database(), 'create'), 'a=>1'::hstore" | grep ^t
    - {do: sed -i s/utf-8/LATIN1/ settle.yaml, refused: encoding UTF8 → LATIN1}
    - {do: sed -i 's/LATIN1/UTF8/; s/pg_trgm/pg_trmg/' settle.yaml, refused: the server has no extension pg_trmg}
    - resources: |
        - postgres_role: [app: {}, new owner: {}]
        - postgres_database:
            - db='s "5%" $a \b:
                owner: new owner
                reassign_from: [own'er]
                schemas: [my schema]
                grants:
                  - connect to PUBLIC
                  - all on schema public to app
                  - select on all tables in schema public to re port
                  - insert on table public.old to re port
                  - usage on sequence public.counter to app, re port
            - second: {owner: own'er, grants: ["ALL PRIVILEGES ON DATABASE second TO app, re port", "create to a, b"]}
      do: |
        sh sql "CREATE TABLE old (n int); ALTER TABLE old OWNER TO \"own'er\""
        sh sql 'CREATE SEQUENCE counter; CREATE SEQUENCE other; GRANT USAGE ON counter TO "re port"; CREATE ROLE "a, b"'
        sh sql "CREATE DATABASE second OWNER \"own'er\""
      verify: |
        sh sql 'SET ROLE app; CREATE TABLE IF NOT EXISTS later (n int)'
        sh sql 'SET ROLE "re port"; SELECT FROM later; INSERT INTO old VALUES (1)'
        sh sql 'SET ROLE "new owner"; SELECT FROM old; CREATE TABLE IF NOT EXISTS "my schema".t (n int)'
        sh sql "SELECT bool_and(has_database_privilege(r, 'second', 'create') AND NOT has_sequence_privilege(r, 'other', 'usage')
          AND has_sequence_privilege(r, 'counter', 'usage') = (r <> 'a, b')) FROM unnest(ARRAY['app', 're port', 'a, b']) r" | grep -x t
    # Deleted grants are revoked, also for later tables. A remaining grant, a grant by hand and the rights of public stay.
    - do: |
        sh sql 'GRANT UPDATE ON old TO "re port"'
        sed -i '/connect to PUBLIC/d; /usage on sequence/d; s/select on all tables in schema public/select on table public.old/; s/"create to a, b"//' settle.yaml
      shows: [revoke select on all tables in schema public to re port]
      verify: |
        sh sql 'SET ROLE app; CREATE TABLE IF NOT EXISTS last (n int)'
        sh sql 'SET ROLE "re port"; UPDATE old SET n = n'
        sh sql "SELECT has_table_privilege('re port', 'later', 'select'), has_table_privilege('re port', 'last', 'select'),
          has_sequence_privilege('app', 'counter', 'usage'), has_database_privilege('a, b', 'second', 'create'),
          has_database_privilege('public', current_database(), 'connect')" | grep -x 'f|f|f|f|t'
    - do: sed -i 's/DATABASE second/DATABASE third/' settle.yaml
      refused: this resource is the database second
    - do: sed -i 's/select on table/selct on table/; s/third/second/' settle.yaml
      refused: there is no privilege selct
    - resources: |
        - postgres_role: [app: {connection_limit: 9}]
        - postgres_database: [new: {owner: ap}]
      refused: there is no role ap
    - resources: |
        - postgres_database: [new: {locale: xx_YY.UTF-8}]
      refused: the machine has no locale xx_YY.UTF-8
    - resources: |
        - postgres_role: [own'er: {ensure: absent}]
      refused: it still owns objects
    - resources: |
        - postgres_role: [re port: {ensure: absent}]
      refused: DROP OWNED BY "re port"
    # A failed dump keeps the database. The printed command brings a dropped one back, with its owners and rights.
    - do: |
        allow() { su - postgres -c "psql -Xc \"UPDATE pg_database SET datallowconn = $1 WHERE datname ~ '^db='\""; }
        allow false; settle apply drop.yaml | grep 'its backup has failed.*not currently accepting'; allow true
        settle apply drop.yaml >out; sh sql SELECT 2>&1 | grep 'does not exist'
        sh -ec "$(sed -n 's/.*to load it, run: //p' out)"
        sh sql 'SET ROLE "re port"; SELECT max(n) FROM old' | grep -x 1
      shows: ["settle first dumps its data"]
      resources: |
        - postgres_role: [own'er: {ensure: absent}]
        - postgres_database:
            - db='s "5%" $a \b: {ensure: absent}
            - second: {ensure: absent}
            - stays: {}
      verify: su postgres -c 'psql -XlAt' >list; grep ^stays list && ! grep ^db= list
  kept: [postgres_database#stays]

- name: grants end with their database's declaration
  offline: true
  packages: postgresql
  shares: postgresql
  files:
    sql: cd /; setpriv --reuid postgres --regid postgres --clear-groups psql -XAt crm -c "$1"
  by_hand: |
    systemctl start postgresql
    su postgres -c 'createuser clerk && createuser guest && createdb crm'
    sh sql 'CREATE SCHEMA shop CREATE TABLE orders (n int); GRANT USAGE ON SCHEMA shop TO clerk, guest; GRANT CREATE ON DATABASE crm TO guest
      ; GRANT SELECT ON shop.orders TO clerk, guest; GRANT INSERT (n) ON shop.orders TO clerk'
  resources: |
    - postgres_database:
        - crm: {grants: [create to guest, "select on all tables in schema shop to clerk, guest"], sensitive: true}
  then:
    # Another spelling of the database revokes nothing.
    - do: |
        sed -i 's/sensitive:/port: 5432, &/' settle.yaml; settle apply
        sh sql 'SET ROLE guest; SELECT FROM shop.orders'
      stable: true
    # While the server is down, the grants are unmet. A right that was given by hand stays, and so does the usage of the schema.
    - resources: "- file: [other: {path: other, content: x}]"
      do: |
        systemctl stop 'postgresql*'; settle apply >out && exit 1
        grep 'unmet/postgres_database#crm .*still gives access' out
        systemctl start postgresql; until sh sql SELECT; do sleep 0.2; done
        settle apply | grep 'postgres_database#crm (grants) *removed'
        sh sql 'SET ROLE clerk; INSERT INTO shop.orders VALUES (1)'
        sh sql "SELECT has_table_privilege('clerk', 'shop.orders', 'select')" | grep -x f
        sh sql "SELECT has_database_privilege('guest', 'crm', 'create'), has_schema_privilege('guest', 'shop', 'usage')" | grep -x 'f|t'
        sh sql 'DROP OWNED BY clerk, guest'
      stable: true

- name: a database that was made by hand
  offline: true
  packages: postgresql
  shares: postgresql
  setup: systemctl start postgresql
  by_hand: |
    su postgres -c 'createuser maker && createuser reader && createdb -O maker made &&
      psql -Xq made -c "CREATE EXTENSION pg_trgm; CREATE TABLE t (n int); GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader"'
  resources: |
    - postgres_database:
        - made: {owner: maker, extensions: [pg_trgm], grants: [connect to public, select on all tables in schema public to reader]}
  then:
    # SQL beyond the forms of a grant is refused with these forms, also before the database exists.
    - do: |
        write() { printf 'resources:\n  - postgres_role: [%s]\n  - postgres_database: [%s: {grants: [%s]}]\n' "${3-reader}" "$1" "$2" >try.yaml; }
        refuse() { write "$1" "'$2'"; settle plan try.yaml >out 2>&1 && exit 1; grep -F "grant \"$2\": write PRIVILEGES [on OBJECT] to ROLES" out; }
        for grant in 'GRANT ALL ON SCHEMA public TO reader' 'all to reader;' 'all to "reader"' 'all to reader,' 'all to reader with grant option' \
          'select on t to reader' 'select on table public.t, public.v to reader' 'select on table public."t" to reader' 'usage on schema public, s to reader'; do
          refuse made "$grant"
        done
        refuse new 'select on table public."t" to reader'
        # A name that exists or is declared may have these characters.
        su - postgres -c "psql -X made -c 'CREATE TABLE \"t, u\" (n int)'"
        write made '"select on table public.t, u to x, y", "all to z;", "all to maker, reader"' '"x, y", "z;"'
        settle plan --strict try.yaml; settle apply --strict try.yaml >out; settle plan --strict --detailed-exitcode try.yaml
        test "$(grep -o 'add the grant.*' out)" = 'add the grant "create on schema public to reader, z;"'
        su - postgres -c "psql -X made -c 'DROP TABLE \"t, u\"'"
        # A failed dump names its cause.
        table=$(su - postgres -c "psql -XAt made -c \"SELECT current_setting('data_directory') || '/' || pg_relation_filepath('t')\"")
        echo 'resources: [postgres_database: [made: {ensure: absent, backup: true}]]' >try.yaml
        mv "$table" "$table.away"; settle apply try.yaml | grep 'its backup has failed.*could not open file'; mv "$table.away" "$table"
      stable: true

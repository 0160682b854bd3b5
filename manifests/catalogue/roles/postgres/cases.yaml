- name: the URL leads to the database, also from another address
  offline: true
  packages: postgresql ufw
  resources: |
    - postgres:
        - my-notes: {password: "a/b c:d@e%41", extensions: [pg_trgm], from: [192.0.2.0/24, "2001:db8::1"]}
    - file:
        - url: {path: url, content: "${output.postgres.my-notes.url}", mode: "0600"}
  may_run: ["*"]
  verify: |
    psql -Atc "SELECT similarity('a', 'a')" "$(cat url)" | grep -x 1
    ip address replace 192.0.2.7/32 dev lo
    psql -c "SELECT 1" "$(sed s/127.0.0.1/192.0.2.7/ url)"
    ufw show added | grep 'from 192.0.2.0/24 to any port 5432'
  then:
    - do: su - postgres -c "psql -c \"ALTER SYSTEM SET listen_addresses = 'localhost'\"" && pg_ctlcluster "$(ls /etc/postgresql)" main restart
      faults: [alert:postgres#my-notes/listens]
    - do: su - postgres -c "psql -c 'ALTER SYSTEM RESET listen_addresses'" && pg_ctlcluster "$(ls /etc/postgresql)" main restart
      faults: []
    - do: cd /etc/postgresql/*/main; echo 'shared_buffers = 64MB' >conf.d/mine.conf; echo 'host wrong' >>pg_hba.conf
      faults: [alert:postgres#my-notes/settings, check:postgres#my-notes/admits]
    - do: |
        cd /etc/postgresql/*/main; rm conf.d/mine.conf; sed -i '$d' pg_hba.conf
        su - postgres -c "psql -c \"UPDATE pg_database SET datcollversion = '1' WHERE datname = 'my-notes'\""
      faults: [alert:postgres#my-notes/collation]
    - do: |
        su - postgres -c 'psql my-notes' <<'SQL'
        UPDATE pg_database SET datcollversion = pg_database_collation_actual_version(oid) WHERE datname = 'my-notes';
        CREATE TABLE restored (id serial); GRANT ALL ON restored TO "my-notes"; ALTER ROLE "my-notes" VALID UNTIL '2001-01-01';
        SQL
      faults: [alert:postgres#my-notes/tables, check:postgres#my-notes/admits, check:postgres#my-notes/login]
    - do: |
        su - postgres -c 'psql my-notes' <<'SQL'
        CREATE TABLE of_another (); ALTER TABLE of_another OWNER TO pg_monitor;
        ALTER TABLE restored OWNER TO "my-notes"; ALTER ROLE "my-notes" VALID UNTIL 'infinity'; ALTER DATABASE "my-notes" SET default_transaction_read_only = on;
        SQL
      faults: [alert:postgres#my-notes/tables]
    - do: su - postgres -c "psql -c 'ALTER DATABASE \"my-notes\" RESET ALL'"
      faults: []
    - do: |
        unit=postgresql@$(ls /etc/postgresql)-main; systemctl stop "$unit"
        beside() {
          python3 -c 'import socket, subprocess, sys
        with socket.create_server((sys.argv[1], 5432)): print("exit", subprocess.call(sys.argv[2:]))' "$@"
        }
        ask='/usr/local/lib/settle-alert-postgres port my-notes'
        beside 127.0.0.2 $ask >elsewhere
        beside 127.0.0.1 sh -c "systemctl start $unit; $ask" >said
        systemctl restart "$unit"
        grep -x 'exit 0' elsewhere && grep -x 'exit 1' said && grep 'python3 (pid [0-9]*) has port 5432' said
      faults: []
  pruned: |
    ufw show added | grep 5432 && exit 1
    grep 192.0.2 /etc/postgresql/*/main/pg_hba.conf && exit 1
    PGPASSWORD='a/b c:d@e%41' psql -h 127.0.0.1 -U my-notes -c "SELECT 1" 2>&1 | grep 'not permitted to log in'
    su - postgres -c "psql -X my-notes -c 'SELECT 1'"

- name: another host gets only the URL
  as: web1
  files:
    hosts.yaml: "hosts: [web1, db1]\n"
  resources: |
    - postgres:
        - shop: {password: correct-horse, server: db1, address: "2001:db8::2", from: ["2001:db8::1"]}
    - file:
        - url: {path: url, content: "${output.postgres.shop.url}", mode: "0600"}
  verify: grep -Fx 'postgresql://shop:correct-horse@[2001:db8::2]:5432/shop' url

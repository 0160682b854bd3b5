#!/bin/sh
# Fails when the running cluster has a fault of which PostgreSQL tells nobody. $1 names the question, and $2 the database with its account.
set -eu
name=$2

# Debian's clients in /usr/bin are a wrapper that takes longer than the query. It is needed only to find another socket.
skip_wrapper() {
  [ -S /var/run/postgresql/.s.PGSQL.5432 ] || return 0
  for clients in /usr/lib/postgresql/[1-9][0-9]/bin; do
    PATH=$clients:$PATH
  done
}

skip_wrapper
pg_isready -q || exit 0 # the service is the fault then

# fail_with reads queries, and fails with the first row that they give.
fail_with() {
  rows=$(psql -XAtq -v ON_ERROR_STOP=1 -v name="$name" "$name")
  [ -z "$rows" ] || ! echo "$rows" | sed -n 1p
}

case $1 in
admits) # a line that has a type is valid, and only cannot match
  fail_with <<'SQL'
SELECT format('the password has expired; run ALTER ROLE %I VALID UNTIL ''infinity''', rolname)
FROM pg_roles WHERE rolname = :'name' AND rolvaliduntil < now();
SELECT format('PostgreSQL ignores its new pg_hba.conf, and would not start with it; correct line %s: %s', line_number, error)
FROM pg_hba_file_rules WHERE error IS NOT NULL AND type IS NULL;
SQL
  ;;
settings)
  fail_with <<'SQL'
SELECT format('PostgreSQL has not taken %s (%s); correct that, or restart PostgreSQL if the setting needs it',
  coalesce(sourcefile || ':' || sourceline, 'the removal of a setting'), error)
FROM pg_file_settings WHERE error IS NOT NULL;
SQL
  ;;
listens) # ALTER SYSTEM wins over the file of the role
  fail_with <<'SQL'
SELECT 'PostgreSQL does not listen on all addresses; run ALTER SYSTEM RESET listen_addresses, and restart it'
WHERE current_setting('listen_addresses') <> '*';
SQL
  ;;
tables) # as after a restore by the account postgres
  fail_with <<'SQL'
SELECT 'the database is read-only; see SHOW default_transaction_read_only, and SELECT pg_is_in_recovery()' WHERE current_setting('transaction_read_only')::bool;
SELECT format('%1$I may not create tables; run ALTER SCHEMA public OWNER TO %1$I in that database', :'name')
FROM pg_namespace WHERE nspname = 'public' AND NOT has_schema_privilege(:'name', oid, 'CREATE');
SELECT format('%1$I may not use %2$I, which belongs to %3$s; make it the owner, or run GRANT ALL ON %2$I TO %1$I in that database', :'name', relname, relowner::regrole)
FROM pg_class c WHERE relnamespace = to_regnamespace('public') AND NOT relispartition AND (SELECT rolsuper FROM pg_roles WHERE oid = relowner)
  AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND (deptype = 'e' OR deptype = 'i' AND relkind = 'S'))
  AND NOT CASE
    WHEN relkind IN ('r', 'p') THEN has_table_privilege(:'name', oid, 'SELECT') AND has_table_privilege(:'name', oid, 'INSERT')
    WHEN relkind IN ('v', 'm') THEN has_table_privilege(:'name', oid, 'SELECT')
    WHEN relkind = 'S' THEN has_sequence_privilege(:'name', oid, 'USAGE')
    ELSE true END;
SQL
  ;;
collation)
  fail_with <<'SQL'
SELECT current_setting('server_version_num')::int >= 150000 AS knows_versions \gset
\if :knows_versions
SELECT format('the system sorts text in another way now, so an index of %s may miss rows; see settle help debian-upgrade', datname)
FROM pg_database WHERE datname = :'name' AND datcollversion <> coalesce(pg_database_collation_actual_version(oid), '');
\endif
SQL
  ;;
esac

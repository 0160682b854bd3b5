#!/bin/bash
# The checks and alerts of a database. $1 names the question, and $2 the database with its account.
# On a fault, the script prints what to do, and exits 1.
set -eu
question=$1
name=$2
socket=/var/run/postgresql/.s.PGSQL.5432
export PGCONNECT_TIMEOUT=10

fail() {
  echo "$*"
  exit 1
}

# Debian's clients in /usr/bin are a wrapper that takes longer than the query. It is needed only to find another socket.
skip_wrapper() {
  [ -S $socket ] || return 0
  for clients in /usr/lib/postgresql/[1-9][0-9]/bin; do
    PATH=$clients:$PATH
  done
}

# Runs the queries of its input, which select a message for each fault, and sets message to the first one.
# It returns 1 if the server is down.
read_message() {
  if ! rows=$(psql -XAtq -v ON_ERROR_STOP=1 -v name="$name" "$name"); then
    pg_isready -q || return 1
    exit 1
  fi
  message=${rows%%$'\n'*}
}

# Fails with the first message of the queries.
fail_on_row() {
  read_message || return 0 # the service is the fault then
  if [ -n "$message" ]; then
    fail "$message"
  fi
}

# Prints the errors with which the cluster on port 5432 would refuse to start. postgres -C only reads the settings.
# The port of an invalid cluster cannot be read. So this prints nothing if a valid cluster has port 5432,
# and otherwise the errors of all invalid clusters.
print_start_errors() {
  local errors=
  for config in /etc/postgresql/*/*/postgresql.conf; do
    IFS=/ read -r _ _ _ version _ <<<"$config"
    server=/usr/lib/postgresql/$version/bin/postgres
    [ -x "$server" ] || continue
    if ! output=$("$server" -C port -D "${config%/*}" -c log_line_prefix= -c lc_messages=C 2>&1); then
      errors+=$output$'\n'
    elif [ "${output##*$'\n'}" = 5432 ]; then
      return 0
    fi
  done
  printf %s "$errors"
}

fail_on_invalid_setting() {
  errors=$(print_start_errors | sed -E 's/^(.* )?(LOG|HINT|DETAIL|FATAL):  //')
  [ -n "$errors" ] || return 0
  # A syntax error names only the line.
  if [[ $errors =~ ^syntax\ error\ in\ file\ \"([^\"]+)\"\ line\ ([0-9]+) ]]; then
    setting=$(sed -nE "${BASH_REMATCH[2]}s/^\s*([[:alnum:]_.]+).*/\1/p" "${BASH_REMATCH[1]}")
    errors=${setting:+$setting: }$errors
  fi
  fail "PostgreSQL would not start with its settings: ${errors//$'\n'/; }"
}

test_admits() {
  fail_on_row <<'SQL'
SELECT format('the password has expired; run ALTER ROLE %I VALID UNTIL ''infinity''', rolname)
FROM pg_roles
WHERE rolname = :'name' AND rolvaliduntil < now();

-- A line that has a type is valid, and only cannot match.
SELECT format('PostgreSQL ignores its new pg_hba.conf, and would not start with it; correct line %s: %s',
  line_number, error)
FROM pg_hba_file_rules
WHERE error IS NOT NULL AND type IS NULL;
SQL
}

# The view has the same error for an invalid value as for a value that needs a restart, so postgres -C decides.
test_config() {
  if read_message <<<"SELECT error FROM pg_file_settings WHERE error IS NOT NULL" && [ -z "$message" ]; then
    return 0
  fi
  fail_on_invalid_setting # also if the server is down, since a setting may be the reason
  fail_on_row <<'SQL'
-- postgres -C loads no extensions, so only the running server can test their settings.
SELECT format('the setting %s = %L is invalid; correct %s:%s', f.name, f.setting, f.sourcefile, f.sourceline)
FROM pg_file_settings f JOIN pg_settings s ON lower(s.name) = lower(f.name)
WHERE error IS NOT NULL AND f.name LIKE '%.%' AND context <> 'postmaster';
SQL
}

test_settings() {
  read_message <<'SQL' || return 0
-- A query of pg_file_settings resets this time.
SELECT pg_conf_load_time() AS loaded \gset

SELECT CASE
  WHEN f.sourcefile IS NULL THEN format('PostgreSQL has not taken the removal of a setting (%s); restart PostgreSQL', error)
  ELSE format('PostgreSQL has not taken %s in %s:%s; %s', f.name, f.sourcefile, f.sourceline,
    CASE context WHEN 'postmaster' THEN 'restart PostgreSQL' ELSE 'correct that line' END)
  END
FROM pg_file_settings f LEFT JOIN pg_settings s ON lower(s.name) = lower(f.name)
WHERE error IS NOT NULL;

-- The view counts a setting as applied if a reload would apply it.
SELECT format('PostgreSQL has not read %s since it changed; reload PostgreSQL, and let the file notify its service',
  f.sourcefile)
FROM pg_file_settings f JOIN pg_settings s ON lower(s.name) = lower(f.name)
WHERE applied AND (pg_stat_file(f.sourcefile)).modification BETWEEN :'loaded' AND now()
  AND lower(f.setting) NOT IN (lower(s.setting), lower(current_setting(s.name)))
GROUP BY f.sourcefile;
SQL
  # The check config reports an invalid setting. A restart would then leave the server down.
  if [[ -n $message && -z $(print_start_errors) ]]; then
    fail "$message"
  fi
}

# ALTER SYSTEM wins over the file of the role.
test_listens() {
  fail_on_row <<'SQL'
SELECT 'PostgreSQL does not listen on all addresses; run ALTER SYSTEM RESET listen_addresses, and restart it'
WHERE current_setting('listen_addresses') <> '*';
SQL
}

test_tables() {
  fail_on_row <<'SQL'
SELECT 'the database is read-only; see SHOW default_transaction_read_only, and SELECT pg_is_in_recovery()'
WHERE current_setting('transaction_read_only')::bool;

SELECT format('%1$I may not create tables; run ALTER SCHEMA public OWNER TO %1$I in that database', :'name')
FROM pg_namespace
WHERE nspname = 'public' AND NOT has_schema_privilege(:'name', oid, 'CREATE');

-- A superuser owns the tables after a restore by the account postgres.
SELECT format(
  '%1$I may not use %2$I, which belongs to %3$s; make it the owner, or run GRANT ALL ON %2$I TO %1$I in that database',
  :'name', relname, relowner::regrole)
FROM pg_class c
WHERE relnamespace = to_regnamespace('public')
  AND NOT relispartition
  AND (SELECT rolsuper FROM pg_roles WHERE oid = relowner)
  -- The objects of an extension, and the sequence of an identity column, need no grant.
  AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND (deptype = 'e' OR deptype = 'i' AND relkind = 'S'))
  AND NOT CASE
    WHEN relkind IN ('r', 'p') THEN has_table_privilege(:'name', oid, 'SELECT')
      AND has_table_privilege(:'name', oid, 'INSERT')
    WHEN relkind IN ('v', 'm') THEN has_table_privilege(:'name', oid, 'SELECT')
    WHEN relkind = 'S' THEN has_sequence_privilege(:'name', oid, 'USAGE')
    ELSE true END;
SQL
}

test_collation() {
  fail_on_row <<'SQL'
SELECT current_setting('server_version_num')::int >= 150000 AS knows_versions \gset
\if :knows_versions
SELECT format('the system sorts text in another way now, so an index of %s may miss rows; see settle help debian-upgrade',
  datname)
FROM pg_database
WHERE datname = :'name' AND datcollversion <> coalesce(pg_database_collation_actual_version(oid), '');
\endif
SQL
}

# can_log_in PASSWORD
can_log_in() {
  PGPASSWORD=$1 psql -Xwqh 127.0.0.1 -U "$name" -c "" "$name"
}

# Logs in with the URL that each running application of the role app has in its environment.
test_applications() {
  url="postgresql://$name:([[:alnum:]._~%-]+)@127.0.0.1:5432/${name}[\"?]"
  for environment in /opt/settle-app/*/version/environment; do
    [[ -f $environment && $(<"$environment") =~ $url ]] || continue
    printf -v password %b "${BASH_REMATCH[1]//%/\\x}" # a URL has escapes such as %2F
    IFS=/ read -r _ _ _ application _ <<<"$environment"
    systemctl -q is-active "app-$application" || continue
    can_log_in "$password" || fail "the running version of $application cannot log in"
  done
}

# Prints a process other than PostgreSQL that listens where the account logs in.
find_rival() {
  ss -Hltnp 'sport = :5432' |
    grep -F -e ' 127.0.0.1:5432 ' -e ' 0.0.0.0:5432 ' -e ' *:5432 ' |
    grep -v '"postgres"' |
    sed -n 's/.*users:(("\([^"]*\)",pid=\([0-9]*\).*/\1 (pid \2)/p' |
    head -n 1
}

# A pooler may have the port on purpose, so another process is a fault only if the login fails.
test_port() {
  rival=$(find_rival)
  if [ -n "$rival" ] && ! can_log_in "${PGPASSWORD-}" 2>/dev/null; then
    fail "$name cannot log in, and $rival has port 5432; stop that program, and restart PostgreSQL"
  fi
}

skip_wrapper
"test_$question"

#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
fail() { printf '%s\n' "$*" >&2 && exit 1; }

# Debian's psql is a wrapper that takes longer than the query. It is needed only to find another port.
psql=psql
if [ -S "/var/run/postgresql/.s.PGSQL.${SETTLE_PROP_port-5432}" ]; then
  for newest in /usr/lib/postgresql/[1-9][0-9]/bin/psql; do [ ! -x "$newest" ] || psql=$newest; done
fi
command -v "$psql" >/dev/null || fail 'psql is not installed: install the package postgresql'
[ -z "${SETTLE_PROP_port-}" ] || export PGPORT="$SETTLE_PROP_port"
export PGDATABASE=postgres PGCLIENTENCODING=UTF8
# A statement with a verifier must not reach the log, also when it fails.
export PGOPTIONS='-c log_statement=none -c log_min_error_statement=panic -c log_min_duration_statement=-1 -c pg_stat_statements.track_utility=off'

# sql runs its standard input. Names are variables, which psql quotes. It fails with the server's first line.
sql() {
  { error=$("$psql" -XqAtw -v ON_ERROR_STOP=1 -v VERBOSITY=terse -v name="$SETTLE_PROP_name" -v groups="${SETTLE_PROP_member_of-}" "$@" 2>&1 >&3); } 3>&1 ||
    fail "$(printf '%s\n' "$error" | sed 's/^psql:[^ ]* //; q')"
}

password() {
  perl "${0%/*}/password.pl" "$1" || fail 'compute the verifier: install the package perl (Debian) or perl-Digest-SHA (Fedora)'
}

get() {
  state=$(sql <<'SQL'
SELECT concat_ws(E'\n', 'ensure=present', 'login=' || rolcanlogin, 'superuser=' || rolsuper, 'createdb=' || rolcreatedb,
  'createrole=' || rolcreaterole, 'replication=' || rolreplication, 'inherit=' || rolinherit, 'bypassrls=' || rolbypassrls,
  'connection_limit=' || rolconnlimit, 'member_of=',
  (SELECT string_agg('member_of=' || g.rolname, E'\n') FROM pg_auth_members m JOIN pg_authid g ON g.oid = m.roleid
    WHERE m.member = r.oid AND g.rolname = ANY (string_to_array(:'groups', E'\n'))),
  'password=' || coalesce(rolpassword, ''))
FROM pg_authid r WHERE rolname = :'name';
SQL
  )
  [ -n "$state" ] || { echo ensure=absent && return; }
  printf '%s' "${state%password=*}"
  if [ "$SETTLE_PROP_name" = postgres ]; then
    case $SETTLE_PROP_ensure:${SETTLE_PROP_login-}:${SETTLE_PROP_superuser-} in
    absent:* | *false*) echo '@refuse=settle logs in as postgres, which has to stay a superuser with login' ;;
    esac
  elif [ "$SETTLE_PROP_ensure" = absent ]; then
    sql <<'SQL'
SELECT '@refuse=it still owns objects or has grants in ' || string_agg(DISTINCT coalesce(d.datname, 'the server'), ', ')
FROM pg_shdepend s JOIN pg_authid r ON r.oid = s.refobjid AND r.rolname = :'name'
  LEFT JOIN pg_database d ON d.oid IN (s.dbid, s.objid) HAVING count(*) > 0;
SQL
  fi
  [ -z "${SETTLE_PROP_password+set}" ] || printf '%s\n' "${state##*password=}" | password compare
}

change() {
  options=''
  for property in $SETTLE_CHANGED; do
    case $property in
    login | superuser | createdb | createrole | replication | inherit | bypassrls)
      if [ "$(printenv "SETTLE_PROP_$property")" = true ]; then options="$options $property"; else options="$options no$property"; fi
      ;;
    connection_limit) options="$options CONNECTION LIMIT $SETTLE_PROP_connection_limit" ;;
    password) options="$options PASSWORD $(password literal)" ;;
    esac
  done
  { cat <<'SQL' && printf 'ALTER ROLE :"name" %s;\n' "$options"; } | sql --single-transaction -f -
SELECT format('CREATE ROLE %I', :'name') WHERE NOT EXISTS (SELECT FROM pg_authid WHERE rolname = :'name') \gexec
SELECT format('GRANT %I TO %I', g, :'name') FROM unnest(string_to_array(:'groups', E'\n')) g \gexec
SQL
}

case $1 in
get) get ;;
set) change ;;
remove) echo 'DROP ROLE :"name"' | sql ;;
esac

#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
# shellcheck source=../shared/postgres.sh
. "${0%/*}/postgres.sh"

sql() {
  run_psql -v owner="${SETTLE_PROP_owner-}" -v encoding="${SETTLE_PROP_encoding-}" -v locale="${SETTLE_PROP_locale-}" \
    -v template="${SETTLE_PROP_template-}" -v extensions="${SETTLE_PROP_extensions-}" -v schemas="${SETTLE_PROP_schemas-}" \
    -v grants="${SETTLE_PROP_grants-}" -v former="${SETTLE_PROP_reassign_from-}"
}

inside() { PGDATABASE=$SETTLE_PROP_name sql; }

# looks_inside reports whether the declaration says something of the content. That costs a second connection.
looks_inside() {
  [ -z "${SETTLE_PROP_extensions-}${SETTLE_PROP_schemas-}${SETTLE_PROP_reassign_from-}" ] || return 0
  case ${SETTLE_PROP_grants-} in *' '[Oo][Nn]' '*) ;; *) return 1 ;; esac
}

# "revoke_dropped true" revokes the rights that only deleted grants gave. "revoke_dropped false" prints those grants as @drift.
revoke_dropped() {
  [ -z "${SETTLE_DROPPED_grants-}" ] || PGDATABASE=$SETTLE_PROP_name run_psql -v revokes="$1" -v owner="${SETTLE_PROP_owner-}" \
    -v dropped="$SETTLE_DROPPED_grants" -v grants="$(printf '%s\n' "$SETTLE_DROPPED_grants" "${SETTLE_PROP_grants-}")" <revoke.sql
}

check_locale() {
  if [ -n "${SETTLE_PROP_locale-}" ] && LC_ALL=$SETTLE_PROP_locale locale charmap 2>&1 | grep -q LC_ALL; then
    printf '@refuse=the machine has no locale %s: declare it as a locale\n' "$SETTLE_PROP_locale"
    printf '@waits=locale %s\n' "$SETTLE_PROP_locale" "$(printf '%s\n' "$SETTLE_PROP_locale" | sed 's/\.[Uu][Tt][Ff]-*8/.UTF-8/')"
  fi
}

# name_stranded_tables tells of the tables that a new owner will not be able to read. The database may take no connections.
name_stranded_tables() {
  (inside 2>/dev/null) <<'SQL' || true
SELECT format('@warning=%s cannot read %s of the tables of %s: add ', :'owner', count(*), pg_get_userbyid(relowner)) ||
  CASE relowner WHEN 10 THEN 'a grant' ELSE format('reassign_from: [%s], or a grant', pg_get_userbyid(relowner)) END
FROM pg_class c JOIN pg_database ON datname = :'name' AND datdba = relowner LEFT JOIN pg_authid new ON rolname = :'owner'
WHERE relkind IN ('r', 'p') AND c.oid >= 16384 AND has_table_privilege(new.oid, c.oid, 'select') IS NOT TRUE
  AND pg_get_userbyid(relowner) <> ALL (string_to_array(:'former', E'\n')) GROUP BY relowner;
SQL
}

# name_roles_without_tables tells of the roles that have all rights on the database, and still cannot create tables.
name_roles_without_tables() {
  (inside 2>/dev/null) <<'SQL' || true
\i grants.sql
:with_grants
SELECT format('@note="all" on the database does not allow creating tables: add the grant "create on schema public to %s"', string_agg(DISTINCT role, ', '))
FROM grants g JOIN pg_namespace n ON nspname = 'public'
WHERE kind = 'd' AND word = 'all' AND NOT has_schema_privilege(role, n.oid, 'create')
  AND NOT EXISTS (SELECT FROM grants WHERE role = g.role AND kind = 'n') HAVING count(*) > 0;
SQL
}

# dump fails with the cause in one line, because settle shows the last line. pg_dump ends with the failed statement.
dump() {
  unset PGCLIENTENCODING # the bytes of a database in SQL_ASCII need not be UTF-8
  { said=$(PGDATABASE=$SETTLE_PROP_name pg_dump --no-password --format=custom --create 2>&1 >&3); } 3>&1 ||
    fail "$(printf '%s\n' "$said" | sed -E '/([Cc]ommand|[Qq]uery) was:/,$d; s/^pg_dump: ([a-z]+: )?//' | paste -sd ' ')"
  printf %s "$said" >&2
}

get() {
  state=$(sql <get.sql)
  printf '%s\n' "$state"
  case $SETTLE_PROP_ensure:$state in
  absent:ensure=present*)
    echo '@lasting=it drops a database'
    echo "@dump=su - postgres -c 'pg_restore --create -d postgres${SETTLE_PROP_port:+ -p $SETTLE_PROP_port}'"
    ;;
  esac
  case $SETTLE_PROP_ensure:$state in
  absent:*) return ;;
  *:ensure=absent*) check_locale && return ;;
  *:"ensure=present
owner=${SETTLE_PROP_owner-}
"*) ;;
  *) [ -z "${SETTLE_PROP_owner-}" ] || name_stranded_tables ;;
  esac
  case $state in *@refuse=*) return ;; esac
  if looks_inside; then inside <get-inside.sql; fi
  revoke_dropped false
}

each() {
  looks_inside || enqueue "$1" owner="${SETTLE_PROP_owner-}" encoding="${SETTLE_PROP_encoding-}" locale="${SETTLE_PROP_locale-}" \
    template="${SETTLE_PROP_template-}" extensions= schemas= grants="${SETTLE_PROP_grants-}"
}

case $1 in
get) get ;;
get_many)
  ask_many
  printf '%s\n' "$answers"
  ;;
set)
  sql <set.sql
  [ -z "${SETTLE_PROP_extensions-}" ] || PGOPTIONS='' inside <<'SQL' # an extension goes into the first schema of the usual search path
SELECT pg_catalog.format('CREATE EXTENSION IF NOT EXISTS %I CASCADE'::pg_catalog.text, e)
FROM pg_catalog.unnest(pg_catalog.string_to_array(:'extensions', E'\n')) e \gexec
SQL
  revoke_dropped true # first, because a role may have had a remaining right only as a part of public
  if looks_inside; then inside <set-inside.sql; fi
  case ${SETTLE_PROP_grants-} in *[Aa][Ll][Ll]*) name_roles_without_tables ;; esac
  ;;
dump) dump ;;
remove) echo 'DROP DATABASE :"name"' | sql ;;
esac

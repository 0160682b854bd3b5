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
# The owner of a database must not decide which functions a superuser calls in it.
export PGOPTIONS='-c search_path=pg_catalog'

# sql runs its standard input. Values are variables, which psql quotes. It fails with the server's first line.
sql() {
  { error=$("$psql" -XqAtw -v ON_ERROR_STOP=1 -v VERBOSITY=terse -v name="$SETTLE_PROP_name" -v owner="${SETTLE_PROP_owner-}" \
    -v encoding="${SETTLE_PROP_encoding-}" -v locale="${SETTLE_PROP_locale-}" -v template="${SETTLE_PROP_template-}" \
    -v extensions="${SETTLE_PROP_extensions-}" -v grants="${SETTLE_PROP_grants-}" -v ensure="$SETTLE_PROP_ensure" 2>&1 >&3); } 3>&1 ||
    fail "$(printf '%s\n' "$error" | sed 's/^psql:[^ ]* //; q')"
}

# A row for each privilege of each item of grants.
grants=$(cat <<'SQL'
WITH items AS (SELECT item, regexp_match(item, '^(.*?) to (.*)$', 'i') AS part FROM unnest(string_to_array(:'grants', E'\n')) item),
grants AS (
  SELECT item, part[2] AS role, privilege FROM items, unnest(ARRAY['CONNECT', 'CREATE', 'TEMPORARY']) privilege
  WHERE part[1] ~* ('all|' || left(privilege, 4)))
SQL
)

get() {
  state=$({ printf '%s\n' "$grants" && cat; } <<'SQL' | sql
SELECT concat_ws(E'\n', 'ensure=present', 'owner=' || pg_get_userbyid(datdba), '@same=encoding', '@same=locale', 'extensions=', 'grants=',
  (SELECT string_agg('grants=' || item, E'\n') FROM items WHERE NOT EXISTS (
    SELECT role, privilege FROM grants WHERE grants.item = items.item EXCEPT
    SELECT CASE grantee WHEN 0 THEN 'public' ELSE pg_get_userbyid(grantee) END, privilege_type FROM aclexplode(coalesce(datacl, acldefault('d', datdba))))),
  CASE WHEN :'ensure' = 'absent' THEN NULL
  WHEN :'encoding' <> '' AND pg_char_to_encoding(:'encoding') <> encoding THEN
    format('@refuse=encoding %s → %s: the encoding of a database cannot change; dump it and create it anew', pg_encoding_to_char(encoding), :'encoding')
  WHEN :'locale' <> '' AND lower(replace(:'locale', '-', '')) <> lower(replace(datcollate, '-', '')) THEN
    format('@refuse=locale %s → %s: the locale of a database cannot change; dump it and create it anew', datcollate, :'locale') END)
FROM pg_database WHERE datname = :'name';
SELECT format('@refuse=PostgreSQL has no encoding %s', :'encoding') WHERE :'encoding' <> '' AND pg_char_to_encoding(:'encoding') < 0;
SELECT format('@refuse=PostgreSQL needs the database %s', :'name') WHERE :'ensure' = 'absent' AND :'name' IN ('postgres', 'template0', 'template1');
SELECT 'lacking=' || e FROM unnest(string_to_array(:'extensions', E'\n')) e
WHERE :'ensure' = 'present' AND NOT EXISTS (SELECT FROM pg_available_extensions WHERE name = e) LIMIT 1;
SQL
  )
  last=$(printf '%s\n' "$state" | sed -n 's/^lacking=//p')
  [ -z "$last" ] || fail "the server has no extension $last: install its package"
  printf '%s\n' "$state"
  case $state in ensure=present*) ;; *) echo ensure=absent && return ;; esac
  [ -z "${SETTLE_PROP_extensions-}" ] || [ "$SETTLE_PROP_ensure" = absent ] || PGDATABASE=$SETTLE_PROP_name sql <<'SQL'
SELECT 'extensions=' || extname FROM pg_extension WHERE extname = ANY (string_to_array(:'extensions', E'\n'));
SQL
}

change() {
  { cat && printf '%s\n' "$grants" "SELECT format('GRANT %s ON DATABASE %I TO %I', privilege, :'name', role) FROM grants \\gexec"; } <<'SQL' | sql
SELECT concat_ws(' ', format('CREATE DATABASE %I', :'name'), 'OWNER ' || quote_ident(nullif(:'owner', '')),
  'ENCODING ' || quote_literal(nullif(:'encoding', '')),
  'LC_COLLATE ' || quote_literal(nullif(:'locale', '')), 'LC_CTYPE ' || quote_literal(nullif(:'locale', '')),
  'TEMPLATE ' || quote_ident(coalesce(nullif(:'template', ''), CASE WHEN :'encoding' || :'locale' <> '' THEN 'template0' END)))
WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = :'name') \gexec
SELECT format('ALTER DATABASE %I OWNER TO %I', :'name', :'owner') WHERE :'owner' <> '' \gexec
SQL
  [ -z "${SETTLE_PROP_extensions-}" ] || PGDATABASE=$SETTLE_PROP_name PGOPTIONS='' sql <<'SQL'
SELECT pg_catalog.format('CREATE EXTENSION IF NOT EXISTS %I CASCADE'::pg_catalog.text, e)
FROM pg_catalog.unnest(pg_catalog.string_to_array(:'extensions', E'\n')) e \gexec
SQL
}

case $1 in
get) get ;;
set) change ;;
remove) echo 'DROP DATABASE :"name"' | sql ;;
esac

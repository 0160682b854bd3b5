# The connection of the PostgreSQL types.
# shellcheck shell=sh disable=SC2154 # settle sets SETTLE_PROP_*
fail() { printf '%s\n' "$*" >&2 && exit 1; }
cd "${0%/*}" || exit # psql includes files from here

# Debian's psql is a wrapper that takes longer than the query. It is needed only to find another port.
psql=psql
if [ -S "/var/run/postgresql/.s.PGSQL.${SETTLE_PROP_port-5432}" ]; then
  for newest in /usr/lib/postgresql/[1-9][0-9]/bin/psql; do [ ! -x "$newest" ] || psql=$newest; done
fi
command -v "$psql" >/dev/null || fail 'psql is not installed: install the package postgresql'
[ -z "${SETTLE_PROP_port-}" ] || export PGPORT="$SETTLE_PROP_port"
export PGDATABASE=postgres PGCLIENTENCODING=UTF8
# The owner of a database must not decide which functions a superuser calls in it.
export PGOPTIONS='-c search_path=pg_catalog -c client_min_messages=error'

# run_psql runs its standard input. Values are variables, which psql quotes. It fails with the server's first line.
run_psql() {
  { error=$("$psql" -XqAtw -v ON_ERROR_STOP=1 -v VERBOSITY=terse -v name="$SETTLE_PROP_name" -v ensure="$SETTLE_PROP_ensure" \
    -v edition="${SETTLE_EDITION-2}" "$@" -f - 2>&1 >&3); } 3>&1 || fail "$(printf '%s\n' "$error" | sed 's/^psql:[^ ]* //; q')"
}

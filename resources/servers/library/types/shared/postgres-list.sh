# The start of the verb list of the PostgreSQL types. It ends the program where there is no server to ask.
# shellcheck shell=sh disable=SC2154 # settle sets SETTLE_SINCE
# shellcheck source=listing.sh
. "${0%/*}/listing.sh"

# A server that has not run since the image was made has nothing new.
clusters='' version=''
for settings in /etc/postgresql/*/*/postgresql.conf; do
  cluster=${settings#/etc/postgresql/} && cluster=${cluster%/*}
  [ -x "/usr/lib/postgresql/${cluster%/*}/bin/postgres" ] || continue
  data=/var/lib/postgresql/$cluster
  if [ -e "$data/postmaster.pid" ] || is_new "$settings" "$data/global/pg_control"; then clusters="$clusters $cluster" version=${cluster%/*}; fi
done
[ -n "$clusters" ] || [ -S /var/run/postgresql/.s.PGSQL.5432 ] || [ -e /var/lib/pgsql/data/PG_VERSION ] || exit 0
case $clusters in ' '*' '*) note "only the default one of these clusters is listed:$clusters" ;; esac

# shellcheck source=postgres.sh
. "${0%/*}/postgres.sh"
PGOPTIONS="$PGOPTIONS -c default_transaction_read_only=on"
package=$(first_installed postgresql "postgresql-$version")
sql() { run_psql -v package="$package" -v since="$SETTLE_SINCE"; }

#!/bin/sh
# Lists the databases. Each takes a connection of its own.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/postgres-list.sh
. "${0%/*}/postgres-list.sh"

names=$(sql <<'SQL'
SELECT replace(datname, E'\n', '\n') FROM pg_database d WHERE datname NOT IN ('postgres', 'template0', 'template1')
  AND ((pg_stat_file('base/' || d.oid || '/PG_VERSION', true)).change < to_timestamp(:since)) IS NOT TRUE ORDER BY datname;
SQL
)
printf '%s\n' "$names" | while IFS= read -r name; do
  [ -n "$name" ] || continue
  if found=$(PGDATABASE=$name sql <list.sql 2>&1); then printf '%s\n' "$found"; else note "the database $name cannot be read: $found"; fi
done

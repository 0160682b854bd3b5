#!/bin/sh
# Stands in for your migration tool: it applies each file in migrations once, in a transaction.
# With --check it changes nothing, and fails if a file is due.
set -eu
sql() { psql -XqAt -v ON_ERROR_STOP=1 "$@"; }

[ "${1:-}" = --check ] || sql -c 'CREATE TABLE IF NOT EXISTS migrations (file text PRIMARY KEY)'
applied=$(sql -c 'SELECT file FROM migrations')
for file in migrations/*.sql; do
  if echo "$applied" | grep -qxF "$file"; then continue; fi
  [ "${1:-}" != --check ] || exit 1
  echo "INSERT INTO migrations VALUES (:'file')" | sql --single-transaction -v file="$file" -f - -f "$file"
done

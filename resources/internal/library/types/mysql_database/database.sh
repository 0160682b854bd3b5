#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
fail() { printf '%s\n' "$*" >&2 && exit 1; }
client=$(command -v mariadb || command -v mysql) || fail 'no client is installed: install the package mariadb-server or mysql-server'

# sql runs its standard input, in which a backslash means nothing. It fails with the last line of the server's error.
sql() {
  { error=$("$client" --batch --raw --skip-column-names --binary-mode --default-character-set=utf8mb4 \
    --init-command="SET sql_mode = 'NO_BACKSLASH_ESCAPES', sql_log_off = 1" 2>&1 >&3); } 3>&1 || fail "$(printf '%s\n' "$error" | tail -n 1)"
}

# quote MARK TEXT prints a string or a name for SQL.
quote() {
  case $2 in
  *"$1"*) printf '%s%s%s' "$1" "$(printf %s "$2" | sed "s/$1/&&/g")" "$1" ;;
  *) printf %s "$1$2$1" ;;
  esac
}

# compare PROPERTY CURRENT DECLARED judges a name. utf8 is another one for utf8mb3.
compare() {
  if [ -z "$3" ] || [ "$2" = "$3" ] || [ "$2" = "$(printf '%s\n' "$3" | tr '[:upper:]' '[:lower:]' | sed -E 's/^utf8(_|$)/utf8mb3\1/')" ]; then
    echo "@same=$1"
  else
    echo "@refuse=$1 $2 → $3: the tables would keep their $1; convert them and the database by hand"
  fi
}

get() {
  found=$(sql <<SQL
SELECT CONCAT(default_character_set_name, ' ', default_collation_name) FROM information_schema.schemata
WHERE schema_name = $(quote "'" "$SETTLE_PROP_name");
SQL
  )
  [ -n "$found" ] || { echo ensure=absent && return; }
  echo ensure=present
  case $SETTLE_PROP_ensure:$SETTLE_PROP_name in
  absent:mysql | absent:sys | absent:information_schema | absent:performance_schema) echo '@refuse=the server needs this database' ;;
  present:*)
    compare encoding "${found% *}" "${SETTLE_PROP_encoding-}"
    compare collation "${found#* }" "${SETTLE_PROP_collation-}"
    ;;
  esac
}

case $1 in
get) get ;;
set)
  printf 'CREATE DATABASE IF NOT EXISTS %s %s %s;\n' "$(quote '`' "$SETTLE_PROP_name")" \
    "${SETTLE_PROP_encoding:+CHARACTER SET $SETTLE_PROP_encoding}" "${SETTLE_PROP_collation:+COLLATE $SETTLE_PROP_collation}" | sql
  ;;
remove) printf 'DROP DATABASE %s;\n' "$(quote '`' "$SETTLE_PROP_name")" | sql ;;
esac

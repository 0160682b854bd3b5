#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
# shellcheck source=../shared/mysql.sh
. "${0%/*}/mysql.sh"
# shellcheck source=../shared/many.sh
. "${0%/*}/many.sh"

options="${SETTLE_PROP_encoding:+CHARACTER SET $SETTLE_PROP_encoding} ${SETTLE_PROP_collation:+COLLATE $SETTLE_PROP_collation}"

# compare PROPERTY CURRENT DECLARED judges a name. utf8 is another one for utf8mb3, and uca1400_ai_ci stands for that collation in any encoding.
compare() {
  if [ -z "$3" ] || [ "$2" = "$3" ] || [ "$2" = "$(printf '%s\n' "$3" | tr '[:upper:]' '[:lower:]' | sed -E "s/^utf8(_|\$)/utf8mb3\1/; s/^uca/${2%%_*}_&/")" ]; then
    echo "@same=$1"
  else
    refuse "$1 $2 → $3: the tables would keep their $1; convert them and the database by hand"
  fi
}

query() {
  printf "SELECT CONCAT(default_character_set_name, ' ', default_collation_name) FROM information_schema.schemata WHERE schema_name = "
  quote "'" "$SETTLE_PROP_name" && echo ';'
}

# get judges the row of query, which is in found.
get() {
  if [ -z "$found" ]; then
    echo ensure=absent
    [ "$SETTLE_PROP_ensure" = absent ] || try "CREATE DATABASE new $options"
    return
  fi
  printf '%s\n' ensure=present '@lasting=it drops a database'
  case $SETTLE_PROP_ensure:$SETTLE_PROP_name in
  absent:mysql | absent:sys | absent:information_schema | absent:performance_schema) refuse 'the server needs this database' ;;
  absent:*) echo "@dump=${client##*/} --binary-mode --max-allowed-packet=1G" ;;
  present:*)
    compare encoding "${found% *}" "${SETTLE_PROP_encoding-}"
    compare collation "${found#* }" "${SETTLE_PROP_collation-}"
    ;;
  esac
}

get_existing() { [ -z "$found" ] || get; }

dump() {
  dumper=$(command -v mariadb-dump || command -v mysqldump) || fail 'mysqldump is not installed: install the package mariadb-client or mysql-client'
  omitting=$("$dumper" --print-defaults | tr ' _' '\n-' | grep -viE '^--(no-[a-z-]+|force)=(0|false|off)$' |
    sed -nE 's/^--(loose-)?(no-data|no-create-(db|info)|ignore-(table|table-data|database|error)|where|skip-triggers|force|tab|xml)(=.*)?$/\2/p' | paste -sd ' ')
  [ -z "$omitting" ] || fail "the dump could be incomplete: remove these options of mysqldump from my.cnf: $omitting"
  set -- --routines --events --hex-blob --default-character-set=utf8mb4 --max-allowed-packet=1G
  # MySQL refuses to load a dump with the ids of transactions that it has already.
  if "$dumper" --help | grep -q set-gtid-purged; then set -- "$@" --set-gtid-purged=OFF; fi
  "$dumper" "$@" --databases -- "$SETTLE_PROP_name"
}

case $1 in
get)
  found=$(query | sql)
  get
  ;;
get_many) get_many query get_existing ;;
dump) dump ;;
set) printf 'CREATE DATABASE IF NOT EXISTS %s %s;\n' "$(quote '`' "$SETTLE_PROP_name")" "$options" | sql ;;
remove) printf 'DROP DATABASE %s;\n' "$(quote '`' "$SETTLE_PROP_name")" | sql ;;
esac

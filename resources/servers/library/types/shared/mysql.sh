# The connection of the MariaDB and MySQL types.
# shellcheck shell=sh
fail() { printf '%s\n' "$*" >&2 && exit 1; }

# refuse TEXT prints a refusal that a due database or account does not end.
refuse() { printf '@refuse=%s\n@waits=edit of the manifest\n' "$1"; }

client=$(command -v mariadb || command -v mysql) || fail 'no client is installed: install the package mariadb-server or mysql-server'

# sudo may keep the HOME of its caller.
HOME=~root

# sql runs its standard input, in which a backslash means nothing, past the general and the slow log.
# It fails with the last line of the server's error: the lines before it may repeat the statement.
sql() {
  { error=$("$client" --batch --raw --skip-column-names --binary-mode --default-character-set=utf8mb4 \
    --init-command="SET sql_mode = 'NO_BACKSLASH_ESCAPES', sql_log_off = 1, long_query_time = 31536000" 2>&1 >&3); } 3>&1 ||
    fail "$(printf '%s\n' "$error" | tail -n 1)"
}

# quote MARK TEXT prints a string or a name for SQL.
quote() {
  case $2 in
  *"$1"*) printf %s "$1" && printf %s "$2" | sed "s/$1/&&/g" && printf %s "$1" ;;
  *) printf %s "$1$2$1" ;;
  esac
}

# try STATEMENTS has the server parse each line without running it, and prints a refusal for the first that is wrong.
try() {
  objection=$(printf '%s\n' "$1" | sed "s/'/''/g; s/;\$//; s/.*/PREPARE s FROM '&';/" | sql 2>&1) && return
  case $objection in
  'ERROR 1064 '*)
    line=${objection#* at line }
    objection="the server does not understand $(printf '%s\n' "$1" | sed -n "${line%%:*}p")"
    ;;
  esac
  refuse "${objection#ERROR *: }"
}

# get_many QUERY JUDGE sends what the function QUERY prints for each resource in one session. It then calls JUDGE with its rows in found.
# shellcheck disable=SC2317,SC2329,SC2154 # SETTLE_EACH calls each
get_many() {
  query=$1 judge=$2 end='
@end'
  each() { "$query" && echo "SELECT '@end';"; }
  rows="
$(eval "$SETTLE_EACH" | sql)"
  each() {
    found=${rows%%"$end"*} rows=${rows#*"$end"}
    found=${found#?}
    answer "$1" "$judge"
  }
  eval "$SETTLE_EACH"
}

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

account=$(quote '`' "$SETTLE_PROP_user")@$(quote '`' "$SETTLE_PROP_host")

# look sets what the server knows: its version, whether its grants lack wildcards, whether settle logs in as this
# account, and the account's login.
look() {
  found=$(sql <<SQL
SELECT VERSION() LIKE '%MariaDB%', /*!80016 @@partial_revokes + */ 0, COUNT(User), IFNULL(MAX(CONCAT(User, '@', Host) = CURRENT_USER()), 0), MAX(HEX(authentication_string))
FROM mysql.user WHERE User = $(quote "'" "$SETTLE_PROP_user") AND Host = LOWER($(quote "'" "$SETTLE_PROP_host"));
SQL
  )
  read -r is_mariadb is_literal exists is_self stored <<EOF
$found
EOF
  shown=''
  [ "$exists" = 0 ] || [ -z "${SETTLE_PROP_grants+set}" ] || shown=$(printf 'SHOW GRANTS FOR %s;\n' "$account" | sql)
}

password() {
  perl "${0%/*}/password.pl" "$1" || fail 'compute the hash: install the package perl (Debian) or perl-Digest-SHA (Fedora)'
}

grants() { printf '%s\n' "$shown" | ACCOUNT=$account awk -v verb="$1" -v is_literal="$is_literal" -f "${0%/*}/grants.awk"; }

get() {
  if [ "$exists" = 0 ]; then
    echo ensure=absent
    [ "$SETTLE_PROP_ensure" = absent ] || [ -n "${SETTLE_PROP_password-}" ] || echo '@refuse=a new account needs a password, or anybody could log in'
    return
  fi
  judged=$(
    [ -z "${SETTLE_PROP_password-}" ] || printf '%s\n' "$stored" | password compare
    [ -z "${SETTLE_PROP_grants+set}" ] || grants get
  )
  printf 'ensure=present\n%s\n' "$judged"
  case $is_self:$SETTLE_PROP_ensure:$is_mariadb:$judged in
  1:absent:* | 1:*@differs=grants* | 1:*:0:*@differs=password*) echo '@refuse=settle logs in as this account, and would lose its access' ;;
  esac
}

change() {
  verb=ALTER
  [ "$exists" = 1 ] || verb=CREATE
  case $SETTLE_CHANGED:$is_mariadb:$is_self in
  *password*:1:1) printf "SET PASSWORD FOR %s = '%s';\n" "$account" "$(password hash)" ;; # root keeps its login by the socket
  *password*:1:0) printf "%s USER %s IDENTIFIED BY PASSWORD '%s';\n" "$verb" "$account" "$(password hash)" ;;
  *password*) printf '%s USER %s IDENTIFIED WITH caching_sha2_password AS 0x%s;\n' "$verb" "$account" "$(password sha2)" ;;
  esac
  [ -z "${SETTLE_PROP_grants+set}" ] || grants set
}

look
case $1 in
get) get ;;
set)
  [ -z "${SETTLE_PROP_password-}" ] || password hash >/dev/null # an empty hash would be a login without a password
  change | sql
  ;;
remove) printf 'DROP USER %s;\n' "$account" | sql ;;
esac

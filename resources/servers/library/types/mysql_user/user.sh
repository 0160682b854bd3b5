#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
here=${0%/*}
# shellcheck source=../shared/mysql.sh
. "$here/mysql.sh"
# shellcheck source=../shared/many.sh
. "$here/many.sh"
# shellcheck source=login.sh
. "$here/login.sh"
# shellcheck source=closing.sh
. "$here/closing.sh"

name_account() {
  account=$(quote '`' "$SETTLE_PROP_user" && printf @ && quote '`' "$SETTLE_PROP_host")
  user=$(quote "'" "$SETTLE_PROP_user")
  row="FROM mysql.user WHERE User = $user AND Host = LOWER($(quote "'" "$SETTLE_PROP_host"))"
}

query() {
  name_account
  printf '%s\n' "SELECT VERSION() LIKE '%MariaDB%', /*!80016 @@partial_revokes + */ 0, @exists := COUNT(User),
  IFNULL(MAX(CONCAT(User, '@', Host) = CURRENT_USER()), 0), $(select_lock), MAX(plugin), MAX(HEX(authentication_string)) $row;
SET @show = IF(@exists, $(quote "'" "SHOW GRANTS FOR $account"), 'DO 0');
PREPARE s FROM @show;
EXECUTE s;"
}

# look sets what the server has answered to query: its kind, whether its grants lack wildcards, whether settle logs in as this account, and the account's
# login. The other lines of found are those of SHOW GRANTS.
look() {
  name_account
  password=${SETTLE_PROP_password-}
  read -r is_mariadb is_literal exists is_self is_locked lifetime plugin stored <<EOF
$found
EOF
  read_ways
}

grants() {
  [ -z "${SETTLE_PROP_grants+set}" ] || printf '%s\n' "$found" |
    ACCOUNT=$account awk -v verb="$1" -v is_literal="$is_literal" -v is_mariadb="$is_mariadb" -f "$here/grants.awk"
}

# check_tables STATEMENTS: the server grants only ALL and CREATE on a table that does not exist.
check_tables() {
  # shellcheck disable=SC2016 # the backquotes of SQL
  printf '%s\n' "$1" | sed -nE '/^GRANT (ALL PRIVILEGES|CREATE) ON /d; s/^GRANT [^`]* ON ((`[^`]*`)+\.(`[^`]*`)+) TO .*/\1/p' | sort -u | while IFS= read -r table; do
    case $(printf 'PREPARE s FROM %s;\n' "$(quote "'" "SELECT 1 FROM $table")" | sql 2>&1) in 'ERROR 1146 '* | 'ERROR 1049 '*) ;; *) continue ;; esac
    printf '@refuse=there is no table %s: correct the grant, or require the resource that creates the table\n@waits=table %s\n' "$table" "$table"
  done
}

# judge_dropped names each property that has left the manifest, and still gives access.
judge_dropped() {
  [ -z "${SETTLE_DROPPED_password-}" ] || ! has_password || echo @differs=password
  [ -z "${SETTLE_DROPPED_socket-}" ] || ! $has_socket || echo @differs=socket
  [ -z "${SETTLE_DROPPED_grants-}" ] || [ -z "$(SETTLE_PROP_grants='' grants list)" ] || echo @differs=grants
}

get() {
  if [ "$exists" = 1 ]; then echo ensure=present; else echo ensure=absent; fi
  if [ "$SETTLE_PROP_ensure" = absent ]; then
    [ "$exists" = 0 ] || echo '@lasting=it drops an account'
    [ "$is_self" = 0 ] || refuse 'settle logs in as this account, and would lose its access'
    return
  fi
  judge_login
  judge_lock
  judge_dropped
  judged=$(grants get)
  printf '%s\n' "$judged"
  case $is_self:$judged in
  *@refuse=*) ;;
  1:*@differs=grants*) refuse 'settle logs in as this account, and would lose its access' ;;
  *@differs=grants*)
    statements=$(grants set)
    objection=$(try "$statements")
    if [ -n "$objection" ]; then printf '%s\n' "$objection"; else check_tables "$statements"; fi
    ;;
  esac
}

# get_existing leaves out an account whose password is tried by a login, because the server counts the failed ones.
get_existing() {
  look
  case $exists:$ways in 0:* | *' OR ed25519'* | *' OR parsec'*) ;; *) get ;; esac
}

[ "$1" != get_many ] || { get_many query get_existing; exit; }
found=$(query | sql)
look
case $1 in
get) get ;;
set)
  statements=$(change_login && grants set && change_lock)
  printf '%s\n' "$statements" | sql
  ;;
remove) printf 'DROP USER %s;\n' "$account" | sql ;;
esac

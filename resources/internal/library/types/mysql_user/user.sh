#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
here=${0%/*}
# shellcheck source=../shared/mysql.sh
. "$here/mysql.sh"
# shellcheck source=login.sh
. "$here/login.sh"

account=$(quote '`' "$SETTLE_PROP_user")@$(quote '`' "$SETTLE_PROP_host")
user=$(quote "'" "$SETTLE_PROP_user")
row="FROM mysql.user WHERE User = $user AND Host = LOWER($(quote "'" "$SETTLE_PROP_host"))"

# look sets what the server knows: its kind, whether its grants lack wildcards, whether settle logs in as this account, and the account's
# login. The other lines of found are those of SHOW GRANTS.
look() {
  found=$(sql <<SQL
SELECT VERSION() LIKE '%MariaDB%', /*!80016 @@partial_revokes + */ 0, @exists := COUNT(User), IFNULL(MAX(CONCAT(User, '@', Host) = CURRENT_USER()), 0),
  MAX(plugin), MAX(HEX(authentication_string)) $row;
SET @show = IF(@exists, $(quote "'" "SHOW GRANTS FOR $account"), 'DO 0');
PREPARE s FROM @show;
EXECUTE s;
SQL
  )
  read -r is_mariadb is_literal exists is_self plugin stored <<EOF
$found
EOF
  read_ways
}

grants() {
  [ -z "${SETTLE_PROP_grants+set}" ] || printf '%s\n' "$found" |
    ACCOUNT=$account awk -v verb="$1" -v is_literal="$is_literal" -v is_mariadb="$is_mariadb" -f "$here/grants.awk"
}

get() {
  if [ "$exists" = 1 ]; then echo ensure=present; else echo ensure=absent; fi
  if [ "$SETTLE_PROP_ensure" = absent ]; then
    [ "$is_self" = 0 ] || refuse 'settle logs in as this account, and would lose its access'
    return
  fi
  judge_login
  judged=$(grants get)
  printf '%s\n' "$judged"
  case $is_self:$judged in
  *@refuse=*) ;;
  1:*@differs=grants*) refuse 'settle logs in as this account, and would lose its access' ;;
  *@differs=grants*) try "$(grants set)" ;;
  esac
}

look
case $1 in
get) get ;;
set)
  statements=$(change_login && grants set)
  printf '%s\n' "$statements" | sql
  ;;
remove) printf 'DROP USER %s;\n' "$account" | sql ;;
esac

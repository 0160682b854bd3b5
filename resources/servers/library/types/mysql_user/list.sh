#!/bin/sh
# Lists the accounts. The server does not record their age. Of root, only a password counts.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/mysql-list.sh
. "${0%/*}/mysql-list.sh"

# shellcheck source=login.sh
. "${0%/*}/login.sh"

add_note() { notes=$notes$nl$1; }

# read_login sets password and socket. Only the hash of mysql_native_password can be declared for a new account.
read_login() {
  read_ways
  password=$native socket=${has_socket#false}
  case $ways in *"mysql_native_password USING '"*) password=${ways#*mysql_native_password USING \'} && password=${password%%\'*} ;; esac
  is_hash || password=''
  [ -n "$password$socket" ] || add_note "it has no hash that can be declared (${plugin#-}): a new account needs a password"
}

# shellcheck disable=SC2016 # the backquotes of SQL
read_grants() {
  grants=$(printf '%s\n' "$found" | awk -v verb=list -v is_literal="$is_literal" -v is_mariadb="$is_mariadb" -f "${0%/*}/grants.awk")
  if printf '%s\n' "$grants" | grep -qvE '^$|^all on |\.\*$'; then add_note 'it has grants on tables, which have to be there first'; fi
  if printf '%s\n' "$found" | grep -qE '^(REVOKE|GRANT (`|PROXY|[^`]*\(|[^`]* ON (PROCEDURE|FUNCTION|PACKAGE) ))'; then
    add_note 'not declared: its roles, or its grants on columns or routines'
  fi
  case $found in *' REQUIRE '[!N]* | *' MAX_'*) add_note 'not declared: its limits, or that it needs TLS' ;; esac
}

list_account() {
  account=$(quote '`' "$user")@$(quote '`' "$host") name=$user@$host notes='' grants=''
  found=$(printf 'SHOW GRANTS FOR %s; SHOW CREATE USER %s;\n' "$account" "$account" | sql 2>&1) || { note "$name cannot be read: ${found##*"$nl"}" && return; }
  case $found in *' ACCOUNT LOCK'*) note "$name is locked, which cannot be declared" && return ;; esac
  read_login
  if [ "$name" != root@localhost ]; then read_grants; elif [ -z "$password" ]; then return; fi
  emit "${name%@localhost}" "user=$user" "host=$host" "password=$password" "socket=$socket" "grants=$grants" "@packages=$package" "@notes=$notes"
}

# A role of MariaDB has no host.
accounts=$(sql <<'SQL'
SELECT VERSION() LIKE '%MariaDB%', /*!80016 @@partial_revokes + */ 0, IF(plugin = '', '-', plugin),
  IF(plugin = 'mysql_native_password' AND LENGTH(authentication_string) = 41, authentication_string, '-'), Host, REPLACE(User, CHAR(10), '\n')
FROM mysql.user WHERE Host <> '' AND NOT (Host = 'localhost' AND User IN
  ('mysql', 'mariadb.sys', 'mysql.sys', 'mysql.session', 'mysql.infoschema', 'debian-sys-maint')) ORDER BY User, Host;
SQL
)
printf '%s\n' "$accounts" | while IFS=$tab read -r is_mariadb is_literal plugin native host user; do
  if [ -z "$user" ]; then note "the anonymous account at $host is not listed"; elif ! is_packaged dbuser "$user"; then list_account; fi
done

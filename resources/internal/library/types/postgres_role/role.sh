#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
# shellcheck source=../shared/postgres.sh
. "${0%/*}/postgres.sh"

# The password is a setting of the session, so no statement and no command line has it. The session logs nothing,
# because the context of an error would show the statement that the server builds from the setting.
password=${SETTLE_PROP_password-}
encoded=''
if [ -n "$password" ]; then
  encoded=$(printf %s "$password" | base64 -w 0)
  PGOPTIONS="$PGOPTIONS -c log_min_messages=panic -c pg_stat_statements.track_utility=off"
fi

sql() {
  has_password=${SETTLE_PROP_password+true}
  PGOPTIONS="$PGOPTIONS -c settle.password=$encoded" run_psql -v groups="${SETTLE_PROP_member_of-}" -v has_password="${has_password:-false}" "$@"
}

# normalize_here does for a server that cannot: only PostgreSQL 13 and later normalizes, and only in a database with UTF8.
# It matters only for a password with a character such as µ or ², so perl is used where it happens to be.
normalize_here() {
  printf %s "$password" | perl -CS -MUnicode::Normalize -0777 -pe \
    's/[\p{Zs}\x{200b}]/ /g; s/[\xad\x{34f}\x{1806}\x{180b}-\x{180d}\x{200c}\x{200d}\x{2060}\x{fe00}-\x{fe0f}\x{feff}]//g; $_ = NFKC($_)' 2>/dev/null |
    base64 -w 0
}

get() {
  state=$(sql <get.sql)
  case $state in
  *'@note=the server cannot normalize'*)
    encoded=$(normalize_here)
    [ -z "$encoded" ] || state=$(sql <get.sql | sed '/^@note=the server cannot normalize/d')
    ;;
  esac
  printf '%s\n' "$state"
  case $SETTLE_PROP_name:$SETTLE_PROP_ensure:${SETTLE_PROP_login-}:${SETTLE_PROP_superuser-} in
  postgres:absent:* | postgres:present:*false*) echo '@refuse=settle logs in as postgres, which has to stay a superuser with login' ;;
  esac
}

change() {
  options='' sets_password=false
  for property in $SETTLE_CHANGED; do
    case $property in
    login | superuser | createdb | createrole | replication | inherit | bypassrls)
      if [ "$(printenv "SETTLE_PROP_$property")" = true ]; then options="$options $property"; else options="$options no$property"; fi
      ;;
    connection_limit) options="$options CONNECTION LIMIT $SETTLE_PROP_connection_limit" ;;
    password) sets_password=true ;;
    esac
  done
  sql --single-transaction -v options="$options" -v sets_password="$sets_password" <set.sql
}

case $1 in
get) get ;;
set) change ;;
remove) echo 'DROP ROLE :"name"' | sql ;;
esac

#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
# shellcheck source=../shared/postgres.sh
. "${0%/*}/postgres.sh"

# The password is a setting of the session, so no statement and no command line has it. The session logs nothing,
# because the context of an error would show the statement that the server builds from the setting.
encode_password() {
  password=${SETTLE_PROP_password-} has_password=${SETTLE_PROP_password+true} encoded=''
  [ -n "$password" ] || return 0
  encoded=$(printf %s "$password" | base64 -w 0)
  case $PGOPTIONS in *=panic\ *) ;; *) PGOPTIONS="$PGOPTIONS -c log_min_messages=panic -c pg_stat_statements.track_utility=off" ;; esac
}

sql() {
  PGOPTIONS="$PGOPTIONS -c settle.password=$encoded" run_psql -v groups="${SETTLE_PROP_member_of-}" -v strangers="${SETTLE_PROP_strangers-}" \
    -v dropped="${SETTLE_DROPPED_member_of-}" -v has_password="${has_password:-false}" -v setting=settle.password -v prefers_perl=false "$@"
}

# verifier [STORED] computes the password's verifier here. It fails where perl or its Digest::SHA is missing; the server then does what it can.
verifier() { printf %s "${1-}" | perl verifier.pl 2>/dev/null; }

# judge STORED compares a password that the server cannot compare.
judge() {
  computed=$(verifier "$1") ||
    echo '@note=this server cannot compare this password: install perl with Digest::SHA, or declare the verifier instead'
  if [ "$computed" = "$1" ]; then echo @same=password; else echo @differs=password; fi
}

# judge_dropped names each property that has left the manifest, and still gives access.
judge_dropped() {
  for right in ${SETTLE_DROPPED_superuser+superuser} ${SETTLE_DROPPED_createdb+createdb} ${SETTLE_DROPPED_createrole+createrole} \
    ${SETTLE_DROPPED_replication+replication} ${SETTLE_DROPPED_bypassrls+bypassrls}; do
    case $state in *"$right=true"*) echo "@differs=$right" ;; esac
  done
  [ -z "${SETTLE_DROPPED_password-}" ] ||
    echo "SELECT '@differs=password' FROM pg_authid WHERE rolname = :'name' AND rolpassword IS NOT NULL AND rolcanlogin" | sql
}

get() {
  state=$(sql <get.sql)
  undecided='
undecided='
  printf '%s\n' "${state%"$undecided"*}"
  case $state in *"$undecided"*) judge "${state##*"$undecided"}" ;; esac
  judge_dropped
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
  # A module such as passwordcheck judges a password, and lets a verifier pass.
  if $sets_password && [ -n "$password" ]; then
    computed=$(verifier) || computed=$password
    encoded=$(printf %s "$computed" | base64 -w 0)
  fi
  sql --single-transaction -v options="$options" -v sets_password="$sets_password" <set.sql
}

each() {
  [ "$SETTLE_PROP_name" != postgres ] || return 0 # get may refuse it
  encode_password
  [ $((${#PGOPTIONS} + ${#encoded})) -lt 9000 ] || return 0 # the server takes 10,000 bytes
  [ -z "$has_password" ] || PGOPTIONS="$PGOPTIONS -c settle.password$1=$encoded"
  export "PASSWORD$1=$password"
  enqueue "$1" groups="${SETTLE_PROP_member_of-}" strangers= dropped= has_password="${has_password:-false}" setting="settle.password$1" \
    prefers_perl="$prefers_perl"
}

# perl compares a password several times faster than SQL does.
get_roles() {
  prefers_perl=false
  case $SETTLE_EACH in *SETTLE_PROP_password=*) ! perl -e 'exit !grep -e "$_/Digest/SHA.pm", @INC' 2>/dev/null || prefers_perl=true ;; esac
  ask_many
  if $prefers_perl; then printf '%s\n' "$answers" | perl verifier.pl judge; else printf '%s\n' "$answers" | sed 's/^undecided=.*/@refuse=/'; fi
}

encode_password
case $1 in
get) get ;;
get_many) get_roles ;;
set) change ;;
remove) echo 'DROP ROLE :"name"' | sql ;;
esac

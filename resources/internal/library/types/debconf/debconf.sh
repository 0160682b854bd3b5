#!/bin/sh
# get reads debconf's files, because its programs take a lock even to read.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
database=/var/cache/debconf
command -v debconf-set-selections >/dev/null || { echo "debconf-set-selections is missing: install the package debconf" >&2 && exit 1; }

# read_answer FILE: prints "value=ANSWER", or nothing for a question without an answer.
read_answer() {
  [ ! -e "$1" ] || awk '
    /^Name: / { is = substr($0, 7) == ENVIRON["SETTLE_PROP_name"] }
    is && /^Value:/ { print "value=" substr($0, 8); exit }' "$1"
}

get_password() {
  if dpkg-query -W -f '${db:Status-Status}\n' "$SETTLE_PROP_package" 2>/dev/null | grep -qx installed; then
    printf 'ensure=present\n@same=password\n'
    return
  fi
  answer=$(read_answer $database/passwords.dat)
  case $answer in
  '') echo ensure=absent ;;
  "value=$SETTLE_PROP_password") printf 'ensure=present\n@same=password\n' ;;
  *) printf 'ensure=present\n@differs=password\n' ;;
  esac
}

case $1:${SETTLE_PROP_password+secret} in
get:secret) get_password ;;
get:)
  answer=$(read_answer $database/config.dat)
  if [ -n "$answer" ]; then printf 'ensure=present\n%s\n' "$answer"; else echo ensure=absent; fi
  ! grep -qsxF "Name: $SETTLE_PROP_name" $database/passwords.dat || echo '@refuse=the question asks for a password: give password instead of value'
  ;;
set:secret) printf '%s %s password %s\n' "$SETTLE_PROP_package" "$SETTLE_PROP_name" "$SETTLE_PROP_password" | debconf-set-selections ;;
set:) printf '%s %s %s %s\n' "$SETTLE_PROP_package" "$SETTLE_PROP_name" "$SETTLE_PROP_kind" "$SETTLE_PROP_value" | debconf-set-selections ;;
esac

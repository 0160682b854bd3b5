#!/bin/sh
# get reads debconf's files, because its programs take a lock even to read.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
database=/var/cache/debconf
command -v debconf-set-selections >/dev/null || { echo "debconf-set-selections is missing: install the package debconf" >&2 && exit 1; }

# read_answer FILE: prints "value=ANSWER", or nothing for a question without an answer.
read_answer() {
  [ ! -e "$1" ] || awk '
    /^Name: / { is = substr($0, 7) == ENVIRON["SETTLE_PROP_name"] }
    is && /^Value:/ { print "value=" substr($0, 8); exit }' "$1"
}

is_installed() { dpkg-query -W -f '${db:Status-Status}\n' "$SETTLE_PROP_package" 2>/dev/null | grep -qx installed; }

# debconf stores a line break as \n, and has no escape for these two characters.
check_backslash() {
  case $1 in
  *\\n*) printf '@refuse=debconf reads \\n in an answer as a line break: if that is meant, write a real one\n' ;;
  esac
}

get_password() {
  if is_installed; then
    printf 'ensure=present\n@same=password\n'
    return
  fi
  check_backslash "$SETTLE_PROP_password"
  answer=$(read_answer $database/passwords.dat)
  case $answer in
  '') echo ensure=absent ;;
  "value=$SETTLE_PROP_password") printf 'ensure=present\n@same=password\n' ;;
  *) printf 'ensure=present\n@differs=password\n' ;;
  esac
}

get_value() {
  check_backslash "$SETTLE_PROP_value"
  ! grep -qsxF "Name: $SETTLE_PROP_name" $database/passwords.dat || echo '@refuse=the question asks for a password: give password instead of value'
  answer=$(read_answer $database/config.dat)
  case $answer in
  "value=$value") printf 'ensure=present\n@same=value\n' && return ;;
  '') echo ensure=absent ;;
  *) printf 'ensure=present\n%s\n' "$answer" ;;
  esac
  ! is_installed ||
    echo "@note=$SETTLE_PROP_package is installed, and reads the answer only when it is configured again: notify a refreshonly exec with dpkg-reconfigure -f noninteractive $SETTLE_PROP_package"
}

# The value as debconf stores it.
value=${SETTLE_PROP_value-}
case $SETTLE_PROP_kind:$value in
boolean:[tTyY]*) value=true ;;
boolean:*) value=false ;;
*'
'*) value=$(printf '%s\n' "$value" | awk '{ printf "%s%s", (NR > 1 ? "\\n" : ""), $0 }') ;;
esac

case $1:${SETTLE_PROP_password+secret} in
get:secret) get_password ;;
get:) get_value ;;
set:secret) printf '%s %s password %s\n' "$SETTLE_PROP_package" "$SETTLE_PROP_name" "$SETTLE_PROP_password" | debconf-set-selections ;;
set:) printf '%s %s %s %s\n' "$SETTLE_PROP_package" "$SETTLE_PROP_name" "$SETTLE_PROP_kind" "$value" | debconf-set-selections ;;
esac

#!/bin/sh
# Debian generates the locales that /etc/locale.gen lists. Elsewhere they come in packages.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
name=$SETTLE_PROP_name list=/etc/locale.gen settings=/etc/locale.conf
[ ! -e /etc/debian_version ] || settings=/etc/default/locale

# The C library calls en_US.UTF-8 and en_US.utf8 the same. find_entry FILE… prints the lines of the locale.
same='function key(n, at, set) { at = index(n ".", "."); set = tolower(substr(n, at)); gsub(/-/, "", set); return substr(n, 1, at - 1) set } BEGIN { want = key(ENVIRON["SETTLE_PROP_name"]) }'
find_entry() { cat "$@" 2>/dev/null | awk "$same"' key($1) == want { print; exit }'; }
find_supported() { find_entry /usr/local/share/i18n/SUPPORTED /usr/share/i18n/SUPPORTED; }
is_built_in() { case $name in C | C.* | POSIX) true ;; *) false ;; esac }
read_default() { sed -n 's/^ *LANG=//p' $settings 2>/dev/null | tail -n 1 | tr -d "\"'"; }
is_default() { [ -n "$(read_default | find_entry -)" ]; }

check_name() {
  if [ ! -e /etc/debian_version ] && [ ! -e $list ]; then
    echo "there is no locale $name: install the package glibc-langpack-${name%%[_.]*}" >&2 && exit 1
  elif ! command -v locale-gen >/dev/null; then
    echo "locale-gen is missing: install the package locales" >&2 && exit 1
  elif [ -z "$(find_supported)" ]; then
    echo "@refuse=there is no locale $name: /usr/share/i18n/SUPPORTED lists the names"
  fi
}

get() {
  if [ -z "$(locale -a | find_entry -)" ]; then
    echo ensure=absent
    [ "$SETTLE_PROP_ensure" = absent ] || check_name
    return
  fi
  echo ensure=present
  if [ "$SETTLE_PROP_ensure" = absent ]; then
    ! is_default || echo "@refuse=$name is the default in $settings: make another locale the default first"
    return
  fi
  if [ -e $list ] && ! is_built_in && [ -z "$(find_entry $list)" ] && [ -n "$(find_supported)" ]; then
    echo "@drift=$list lacks it, so the next locale-gen would drop it"
  fi
  if [ "${SETTLE_PROP_default-}" = true ] && ! is_default; then
    printf 'default=false\n@drift=LANG is %s\n' "$(read_default | grep . || echo 'not set')"
  else
    echo @same=default
  fi
}

generate() {
  entry=$(find_supported)
  [ -n "$entry" ] && ! is_built_in && command -v locale-gen >/dev/null || return 0
  if [ -z "$(find_entry $list)" ]; then
    touch $list
    sed --follow-symlinks -i "s/^# *$entry *\$/$entry/" $list
    [ -n "$(find_entry $list)" ] || printf '\n%s\n' "$entry" >>$list
  fi
  locale-gen --keep-existing
}

make_default() {
  if grep -qs '^ *LANG=' $settings; then
    sed --follow-symlinks -i "s/^ *LANG=.*/LANG=$name/" $settings
  else
    [ -z "$(tail -c 1 $settings 2>/dev/null)" ] || echo >>$settings
    echo "LANG=$name" >>$settings
  fi
}

case $1 in
get) get ;;
set)
  generate
  [ "${SETTLE_PROP_default-}" != true ] || is_default || make_default
  ;;
remove)
  entry=$(find_entry $list)
  [ -z "$entry" ] || sed --follow-symlinks -i "s/^$entry\$/# &/" $list
  localedef --delete-from-archive "$(locale -a | find_entry -)"
  ;;
esac

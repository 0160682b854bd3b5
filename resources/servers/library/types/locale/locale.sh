#!/bin/sh
# Debian generates the locales that /etc/locale.gen lists. Elsewhere they come in packages.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
name=$SETTLE_PROP_name list=/etc/locale.gen settings=/etc/locale.conf
[ ! -e /etc/debian_version ] || settings=/etc/default/locale

# The C library calls en_US.UTF-8 and en_US.utf8 the same, so names are compared by their key.
# The entry "eo UTF-8" also generates eo.utf8: that is its full name.
# shellcheck disable=SC2016 # the text is for awk
same='
  function key(n, at, set) { at = index(n ".", "."); set = tolower(substr(n, at)); gsub(/-/, "", set); return substr(n, 1, at - 1) set }
  function full(n, set, at) { at = index(n "@", "@"); return key(index(n, ".") ? n : substr(n, 1, at - 1) "." set substr(n, at)) }
  BEGIN { want = key(ENVIRON["SETTLE_PROP_name"]) }'

# find_entry FILE… prints the line of the locale.
find_entry() {
  cat "$@" 2>/dev/null | awk "$same"'
    key($1) == want { line = $0; exit }
    NF == 2 && full($1, $2) == want { line = $0 }
    END { if (line) print line }'
}
find_supported() { find_entry /usr/local/share/i18n/SUPPORTED /usr/share/i18n/SUPPORTED; }
is_built_in() { case $name in C | C.* | POSIX) true ;; *) false ;; esac }
read_default() { sed -n 's/^ *LANG=//p' $settings 2>/dev/null | tail -n 1 | tr -d "\"'"; }
is_default() { [ -n "$(read_default | find_entry -)" ]; }

# list_names prints each installed name of the locale: short, full, and aliases such as german.
# A name that has another line in locale.gen belongs to that line.
list_names() {
  entry=$(find_entry $list)
  {
    echo "entry ${entry:-$(find_supported)}"
    sed 's/^/listed /' $list 2>/dev/null
    sed 's/^/alias /' /usr/share/locale/locale.alias 2>/dev/null || true # a new C library has no such file
    locale -a | sed 's/^/installed /'
  } | awk "$same"'
    $1 == "entry" { ours[want] = 1; own = key($2); if (NF == 3) ours[own] = ours[full($2, $3)] = 1 }
    $1 == "listed" && $2 !~ /^#/ && key($2) != own { ours[key($2)] = ours[full($2, $3)] = 0; ours[want] = 1 }
    $1 == "alias" && ours[key($3)] { ours[key($2)] = 1 }
    $1 == "installed" && ours[key($2)] { print $2 }'
}

get_absent() {
  case $(locale -a) in *"${name%%[.@]*}"*) names=$(list_names) ;; *) names= ;; esac
  [ -n "$names" ] || { echo ensure=absent && return; }
  echo ensure=present
  for installed in $names; do
    if (SETTLE_PROP_name=$installed && is_default); then
      echo "@refuse=$name is the default in $settings: make another locale the default first" && return
    elif is_built_in || [ -d "/usr/lib/locale/$installed" ]; then
      echo "@refuse=$name is not generated, but comes with a package: remove that package instead" && return
    fi
  done
}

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
  installed=$(locale -a | find_entry -)
  if [ -z "$installed" ]; then
    echo ensure=absent
    check_name
    return
  fi
  echo ensure=present
  # locale-gen empties the archive, and leaves the directories of packages.
  if [ -e $list ] && ! is_built_in && [ ! -d "/usr/lib/locale/$installed" ] && [ -z "$(find_entry $list)" ] && [ -n "$(find_supported)" ]; then
    echo "@drift=$list lacks it, so the next locale-gen would drop it"
  fi
  [ "${SETTLE_PROP_lang+set}" != set ] || [ "$(read_default)" = "$SETTLE_PROP_lang" ] || echo "@drift=LANG was ${SETTLE_PROP_lang:-not set}"
  if [ "${SETTLE_PROP_default-}" = true ] && ! is_default; then
    lang=$(read_default)
    printf 'default=false\n@drift=LANG is %s\n@former=lang=%s\n' "${lang:-not set}" "$lang"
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

# make_default NAME: an empty name, of an undo, removes the line.
make_default() {
  if [ -z "$1" ]; then
    sed --follow-symlinks -i '/^ *LANG=/d' $settings
  elif grep -qs '^ *LANG=' $settings; then
    sed --follow-symlinks -i "s/^ *LANG=.*/LANG=$1/" $settings
  else
    [ -z "$(tail -c 1 $settings 2>/dev/null)" ] || echo >>$settings
    echo "LANG=$1" >>$settings
  fi
}

# list_locale NAME: a default in a file with other settings stays with that file.
list_locale() {
  name=$1 SETTLE_PROP_name=$1 default='' package=''
  installed=$(locale -a | find_entry -)
  [ -n "$installed" ] || { note "$name is configured, but not generated: run locale-gen" && return; }
  if [ -n "$lang" ] && is_default; then default=true; fi
  is_built_in || package=$(first_installed locales locales-all)
  emit "$name" "default=$default" "@packages=$package" "@aliases=$installed$nl${installed%.utf8}.UTF-8$nl${installed%.utf8}.utf-8"
}

list_all() {
  # shellcheck source=../shared/listing.sh
  . "${0%/*}/listing.sh"
  lang='' names=''
  emit '' "@paths=$list"
  if ! grep -qsvE '^ *(#|LANG=|$)' $settings; then
    emit '' "@paths=$settings$nl$([ ! -L $settings ] || readlink -m $settings)"
    ! is_new "$(readlink -m $settings)" || lang=$(read_default)
  fi
  ! is_new $list || names=$(awk '/^ *[A-Za-z]/ { print $1 }' $list)
  for each in $(printf '%s\n' "$names" "$lang" | awk "$same"' !seen[key($1)]++'); do list_locale "$each"; done
}

case $1 in
list) list_all ;;
get) if [ "$SETTLE_PROP_ensure" = absent ]; then get_absent; else get; fi ;;
set)
  generate
  [ "${SETTLE_PROP_default-}" != true ] || is_default || make_default "$name"
  [ "${SETTLE_PROP_lang+set}" != set ] || make_default "$SETTLE_PROP_lang"
  ;;
remove)
  names=$(list_names) entry=$(find_entry $list)
  [ -z "$entry" ] || sed --follow-symlinks -i "s/^$entry\$/# &/" $list
  for installed in $names; do localedef --delete-from-archive "$installed"; done
  ;;
esac

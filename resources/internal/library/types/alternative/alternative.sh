#!/bin/sh
# The object is the manual choice: it is absent while the name is in automatic mode.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
name=$SETTLE_PROP_name path=${SETTLE_PROP_path-}
command -v update-alternatives >/dev/null || { echo "update-alternatives is missing: install the package dpkg or alternatives" >&2 && exit 1; }

# Debian's program and Red Hat's share only this form of output.
shown=$(update-alternatives --display "$name" 2>/dev/null) || shown=
pick() { printf '%s\n' "$shown" | sed -n "$1"; }
current=$(pick 's/^ *link currently points to //p')
link=$(pick 's/^  link [^ ]* is \(\/.*\)/\1/p')
priority=$(printf '%s\n' "$shown" | awk 'index($0, ENVIRON["SETTLE_PROP_path"] " - ") == 1 { print $NF }')

get() {
  case $(pick 1p) in
  *manual*) printf 'ensure=present\npath=%s\npriority=%s\n' "$current" "$priority" ;;
  *)
    echo ensure=absent
    [ -z "$current" ] || printf '@drift=the automatic choice is %s\n' "$current"
    ;;
  esac
  [ "$SETTLE_PROP_ensure" = present ] || return 0
  if [ -n "$link" ]; then printf 'link=%s\n' "$link"; else echo @same=link; fi
  if [ ! -e "$path" ]; then
    printf '@refuse=%s does not exist: install it first\n' "$path"
  elif [ -z "$priority" ] && [ -z "${SETTLE_PROP_link-}" ]; then
    choices=$(pick 's/^\(\/.*\) - .*priority.*/\1/p' | paste -sd ' ')
    printf '@refuse=%s is no choice for %s: give link to add it%s\n' "$path" "$name" "${choices:+, or name one of $choices}"
  elif called=${SETTLE_PROP_link:-$link} && [ -n "$called" ] && [ "$(readlink "$called")" != "/etc/alternatives/$name" ]; then
    if [ -e "$called" ] && [ ! -L "$called" ]; then
      printf '@refuse=%s is no link: move it away first\n' "$called"
    elif [ "$called" = "$link" ]; then
      printf '@drift=%s does not lead to /etc/alternatives/%s\n' "$link" "$name"
    fi
  fi
}

case $1 in
get) get ;;
set)
  # To install a known choice again would drop its manual pages, so that is done only for a reason.
  if [ -z "$priority" ] || [ "${SETTLE_PROP_priority-$priority}" != "$priority" ] || [ "${SETTLE_PROP_link-$link}" != "${link:-${SETTLE_PROP_link-}}" ]; then
    update-alternatives --install "$SETTLE_PROP_link" "$name" "$path" "${SETTLE_PROP_priority:-${priority:-50}}"
  fi
  update-alternatives --set "$name" "$path"
  ;;
remove) update-alternatives --auto "$name" ;;
esac

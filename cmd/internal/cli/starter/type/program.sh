#!/bin/sh
# settle calls this program with one verb. Each property is in SETTLE_PROP_<property>, and
# SETTLE_CHANGED names those that differ. A failure is a message on standard error and exit 1.
# shellcheck disable=SC2154 # settle sets the variables
set -eu

# This example keeps its objects in files. Put the commands of your system in their place.
note=$HOME/.cache/settle-notes/$SETTLE_PROP_name

case $1 in
get) # Print ensure and the current value of each property. Change nothing: a plan calls this too.
  if [ -e "$note" ]; then
    echo ensure=present
    printf 'text=%s\n' "$(cat "$note")"
  else
    echo ensure=absent
  fi
  ;;
set) # Create the object, or correct it.
  mkdir -p "${note%/*}"
  printf '%s\n' "${SETTLE_PROP_text-}" >"$note"
  ;;
remove)
  rm "$note"
  ;;
esac

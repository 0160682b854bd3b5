#!/bin/sh
# ufw is written in Python, so Python is there whenever ufw is.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
[ "$1" != list ] || exec /usr/bin/python3 -BS "${0%/*}/list.py"
[ "$1" != get_many ] || { command -v ufw >/dev/null || exit 0; exec /usr/bin/python3 -BS "${0%/*}/many.py" "$1"; }
command -v ufw >/dev/null && exec /usr/bin/python3 -BS "${0%/*}/main.py" "$1"
[ "$SETTLE_PROP_ensure" = present ] || { echo ensure=absent && exit; }
echo "ufw is missing: install the package ufw" >&2
exit 1

#!/bin/sh
# firewalld is written in Python, so Python and its module dbus are there whenever firewalld is.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
[ "$1" != get_many ] || { command -v firewall-cmd >/dev/null || exit 0; exec /usr/bin/python3 -BEs "${0%/*}/many.py" "$1"; }
command -v firewall-cmd >/dev/null && exec /usr/bin/python3 -BEs "${0%/*}/main.py" "$1"
advice='firewalld is missing: install the package firewalld'
[ "$1" = get ] || { echo "$advice" >&2 && exit 1; }
[ "$SETTLE_PROP_ensure" = present ] || { echo ensure=absent && exit; }
[ "${SETTLE_PROP_enabled-}:${SETTLE_PROP_default_zone-}" != false: ] || { printf '%s\n' ensure=present @same=name enabled=false && exit; }
printf '@refuse=%s\n@waits=program firewall-cmd\n' "$advice"

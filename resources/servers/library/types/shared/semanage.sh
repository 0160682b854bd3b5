#!/bin/sh
# semanage is written in Python, so Python and the bindings of libsemanage are there whenever semanage is.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
command -v semanage >/dev/null && exec /usr/bin/python3 -BEs "${0%/*}/main.py" "$1"
advice='semanage is missing: install the package policycoreutils-python-utils'
[ "$1" = get ] || { echo "$advice" >&2 && exit 1; }
# Without a policy there is nothing to remove.
[ "$SETTLE_PROP_ensure" = present ] || [ -e /etc/selinux/config ] || { echo ensure=absent && exit; }
printf '@refuse=%s\n@waits=program semanage\n' "$advice"

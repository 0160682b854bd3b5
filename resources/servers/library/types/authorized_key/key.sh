#!/bin/sh
set -euf
# shellcheck source=/dev/null
. "${0%/*}/key-file.sh"

[ "$1" != get ] || printf '@gate=%s\n' "${SETTLE_PROP_user-}"
edit_keys "$1" authorized_keys true

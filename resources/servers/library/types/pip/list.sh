#!/bin/sh
# Lists the environments among SETTLE_DIRS. Their own interpreters do not run.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/listing.sh
. "${0%/*}/listing.sh"

python=/usr/bin/python3
[ -x $python ] || python=$(command -v python3) || python=''
printf '%s\n' "$SETTLE_DIRS" | while IFS= read -r path; do
  [ -f "$path/pyvenv.cfg" ] || continue
  is_new "$path/pyvenv.cfg" "$path"/lib/*/site-packages || continue
  [ -z "$(find_package "$path/pyvenv.cfg")" ] || continue
  if [ -n "$python" ]; then "$python" -BIS "${0%/*}/list.py" "$path"; else note "$path cannot be read without python3"; fi
done

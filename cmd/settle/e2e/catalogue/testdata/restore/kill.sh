#!/bin/sh
# Stands before mariadb in PATH, and kills the restore where it renames tables in the step that /root/kill names.
set -eu
input=$(mktemp)
cat >"$input"
if grep -q '^RENAME TABLE' "$input" && grep -q "\"step\": \"$(cat /root/kill)\"" /var/lib/settle-restore/current.json; then
  rm "$0"
  systemctl kill --signal KILL settle-restore
  exit 1
fi
exec /usr/bin/mariadb "$@" <"$input"

#!/bin/sh
# Usage: reloaded.sh UNIT...
# Fails when the last reload of one of the units has failed.
set -eu

for unit in "$@"; do
  # A unit that is no service has no such result.
  result=$(systemctl show --value --property ReloadResult "$unit") || continue
  if [ -n "$result" ] && [ "$result" != success ]; then
    echo "the last reload of $unit has failed, so it may serve a previous certificate; restart it"
    exit 1
  fi
done

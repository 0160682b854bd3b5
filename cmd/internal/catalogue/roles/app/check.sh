#!/bin/sh
# check.sh runs UNIT | crashes UNIT | writes PATH...: the checks and the alert of that name in type.yaml.
set -eu

STEADY_SECONDS=5
CRASH_WINDOW=15min
UNIT_FAILED=d9b373ed55a64feb8242e02dbe79a49c # systemd's id of the message that a unit has failed

fail() {
  echo "$1"
  exit 1
}

# show UNIT PROPERTY
show() {
  TZ=UTC systemctl show --value --property "$2" "$1"
}

# Waits until the program has run for STEADY_SECONDS, and fails if it ends before.
check_runs() {
  unit=$1
  invocation=$(show "$unit" InvocationID)
  state=$(show "$unit" SubState)
  if [ "$state" != running ]; then
    fail "$unit is $state; see journalctl -u $unit"
  fi

  started=$(date -d "$(show "$unit" ActiveEnterTimestamp)" +%s)
  age=$(($(date +%s) - started))
  if [ "$age" -gt $STEADY_SECONDS ]; then
    return
  fi
  if [ "$age" -lt 0 ]; then # the clock was set back
    age=0
  fi
  sleep $((STEADY_SECONDS - age))

  if [ "$(show "$unit" SubState)" != running ] || [ "$(show "$unit" InvocationID)" != "$invocation" ]; then
    fail "$unit has ended within $STEADY_SECONDS seconds; see journalctl -u $unit"
  fi
}

check_crashes() {
  unit=$1
  if [ "$(show "$unit" NRestarts)" = 0 ]; then # a start by hand or by settle resets the number
    return
  fi
  crash=$(journalctl --quiet --lines 1 --since "-$CRASH_WINDOW" UNIT="$unit" MESSAGE_ID=$UNIT_FAILED)
  if [ -n "$crash" ]; then
    fail "$unit has crashed within the last $CRASH_WINDOW; see journalctl -u $unit"
  fi
}

# A directory passes if the user can write to it, or to anything in it.
check_writes() {
  for path; do
    if [ -z "$(find -H "$path" -writable -print -quit 2>/dev/null)" ]; then
      fail "the program cannot write to $path"
    fi
  done
}

check=$1
shift
case $check in
runs) check_runs "$@" ;;
crashes) check_crashes "$@" ;;
writes) check_writes "$@" ;;
*) fail "there is no check $check" ;;
esac

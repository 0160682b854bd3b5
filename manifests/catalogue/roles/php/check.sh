#!/bin/sh
# check.sh listens SOCKET | log FILE | starts PHP-FPM: the checks and the alert of that name in type.yaml.
set -eu

fail() {
  echo "$1"
  exit 1
}

check_listens() {
  socket=$1
  if [ ! -S "$socket" ]; then
    fail "the socket $socket is missing; restart php-fpm"
  fi
}

check_log() {
  log=$1
  target=$log
  if [ ! -e "$log" ]; then
    target=$(dirname "$log")
  fi
  if [ ! -w "$target" ]; then
    fail "the pool cannot write $log"
  fi
}

check_starts() {
  fpm=$1
  if ! output=$("$fpm" -tFO 2>&1); then # without -FO, each test would add a line to the log
    error=$(echo "$output" | sed -n 's/.*ERROR: //p' | head -n 1)
    fail "php-fpm would not start again: $error"
  fi
}

case $1 in
listens) check_listens "$2" ;;
log) check_log "$2" ;;
starts) check_starts "$2" ;;
*) fail "there is no check $1" ;;
esac

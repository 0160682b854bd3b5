#!/bin/sh
# reload.sh PID SECONDS: reloads the php-fpm with that main process, and returns when its former workers have ended.
# php-fpm takes no request while it waits for them, so a check of a site would time out if it began earlier.
set -eu
main=$1
seconds=$2

# wait_while COMMAND: returns when the command fails, or when the time is up.
wait_while() {
  deadline=$(($(date +%s) + seconds))
  while "$1" && [ "$(date +%s)" -le $deadline ]; do
    sleep 0.1
  done
}

has_request() {
  connected=03
  grep -q " $connected  *[0-9]* /run/php/" /proc/net/unix
}

has_former_worker() {
  [ -n "$workers" ] && ps -p "$workers" >/dev/null
}

# In a pause between requests, the reload holds no visitor up. It then also ends no request
# of a php-fpm that has not yet read process_control_timeout.
wait_while has_request

workers=$(pgrep --delimiter , --parent "$main" || true)
kill -USR2 "$main"
wait_while has_former_worker

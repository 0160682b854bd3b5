#!/bin/bash
# check.sh runs UNIT [PORT PATH PATIENCE] | crashes UNIT | writes PATH...: the checks and the alert of that name in type.yaml.
set -eu

STEADY_SECONDS=5
REQUEST_SECONDS=10 # as in the check "answers"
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

# Succeeds if the program answers with a status below 500. It uses bash, because the host may lack curl and Python.
answers() {
  # shellcheck disable=SC2016 # the inner bash expands them
  local request='exec 3<>"/dev/tcp/127.0.0.1/$1" || exit
    env printf "%s\r\n" "GET $2 HTTP/1.1" "Host: 127.0.0.1:$1" "User-Agent: settle" "Connection: close" "" >&3 # in one write
    read -r _ status _ <&3
    echo "$status"
    timeout 1 cat <&3 >/dev/null' # many servers log an error if the client leaves early
  [[ $(timeout $REQUEST_SECONDS bash -c "$request" - "$port" "$health" 2>/dev/null) == [1-4]* ]]
}

# stamp ID: records for a day that the program has answered during this invocation of its unit, or this run of settle.
# Only root can write the stamps.
stamp() {
  { mkdir -p "$stamps" && touch "$stamps/$1" && find "$stamps" -type f -mtime +0 -delete; } 2>/dev/null || true
}

# Prints a duration of settle in seconds. systemd has the same units, except for three plurals.
count_seconds() {
  systemd-analyze timespan "$(sed -E 's/(sec|min|hr)s/\1/g' <<<"$1")" | awk 'NR == 2 { micro = $2 } END { print int(micro / 1e6) }'
}

require_same_invocation() {
  if [ "$(show "$unit" SubState)" != running ] || [ "$(show "$unit" InvocationID)" != "$invocation" ]; then
    fail "$unit has ended within $STEADY_SECONDS seconds$1; see journalctl -u $unit"
  fi
}

# wait_steady SINCE TEXT: waits until STEADY_SECONDS after the time SINCE, and fails if the program ends before.
wait_steady() {
  local age=$((EPOCHSECONDS - $1))
  if ((age <= STEADY_SECONDS)); then
    sleep $((age < 0 ? STEADY_SECONDS : STEADY_SECONDS - age)) # the clock may have been set back
    require_same_invocation "$2"
  fi
}

fail_without_answer() {
  [[ $(show "$unit" NRestarts) == 0 ]] || fail "$unit has crashed, and has not answered since its restart; see journalctl -u $unit"
  fail "$unit has not answered with a status below 500 since its start; see journalctl -u $unit"
}

# Like wait_steady, but counts from the first answer. It fails until then, because settle retries only failed checks.
# After the patience, a missing answer is left to the check "answers".
wait_steady_after_answer() {
  local first deadline
  if ! first=$(stat -c %Y "$stamps/$invocation" 2>/dev/null); then
    deadline=$((started + $(count_seconds "$patience")))
    ((EPOCHSECONDS <= deadline + STEADY_SECONDS)) || return 0
    until answers; do
      if ((SECONDS > STEADY_SECONDS || EPOCHSECONDS - started >= STEADY_SECONDS)); then
        require_same_invocation ""
        ((EPOCHSECONDS > deadline)) || fail_without_answer
        return
      fi
      sleep 0.2
    done
    first=$EPOCHSECONDS
    stamp "$invocation"
  fi
  wait_steady "$first" " of its first answer"
}

# settle runs the checks before its first change, so this stamp shows spare.py that the program worked before the run.
stamp_run() {
  local tag=${SETTLE_RUN_ID-}
  tag=${tag##* }
  if answers && /usr/local/lib/settle-check-app "$unit" "$port" >/dev/null; then
    stamp "run-${tag%/*}"
  fi
}

check_runs() {
  unit=$1 port=${2-0} health=${3-} patience=${4-}
  stamps=/run/$unit.answered
  invocation=$(show "$unit" InvocationID)
  state=$(show "$unit" SubState)
  if [ "$state" != running ]; then
    fail "$unit is $state; see journalctl -u $unit"
  fi

  started=$(date -d "$(show "$unit" ActiveEnterTimestamp)" +%s)
  if ((port == 0)); then
    wait_steady "$started" ""
    return
  fi
  wait_steady_after_answer
  if [ -e "/etc/systemd/system/$unit.spare.service" ]; then
    stamp_run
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

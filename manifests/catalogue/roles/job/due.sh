#!/bin/sh
# due.sh NAME: fails when the last run of a job has failed, or when a run that was due has brought no success.
# Managed by settle. All times are seconds since 1970.
set -eu
export LC_ALL=C
export TZ=UTC

name=$1
unit=job-$name
timer_file=/etc/systemd/system/$unit.timer
service_file=/etc/systemd/system/$unit.service
stamps=/var/lib/settle-job/$name # each run touches a file that is named after its result
reason_file=/run/settle-job/$name
now=$(date +%s)

# modified FILE: prints 0 for a file that is missing.
modified() {
  stat -c %Y "$1" 2>/dev/null || echo 0
}

later() {
  echo $(($1 > $2 ? $1 : $2))
}

timer_setting() {
  sed -n "s/^$1=//p" "$timer_file"
}

# show UNIT PROPERTY
show() {
  systemctl show --value -p "$2" "$1"
}

# due_after TIME: prints the next time of the schedule, or nothing if there is none.
due_after() {
  times=$(env -u TZ systemd-analyze calendar --base-time="@$1" "$(timer_setting OnCalendar)")
  next=$(echo "$times" | sed -n 's/^ *\(Next elapse\|(in UTC)\): //p' | tail -n 1)
  if [ "$next" != never ]; then
    date -d "$next" +%s
  fi
}

random_delay() {
  microseconds=$(systemd-analyze timespan "$(timer_setting RandomizedDelaySec)" | sed -n '2s/.*: //p')
  echo $((microseconds / 1000000))
}

describe_success() {
  if [ "$success" = 0 ]; then
    echo "has never succeeded"
  else
    echo "last succeeded on $(date -d "@$success" '+%F at %R UTC')"
  fi
}

fail() {
  echo "the job $name $1, and $(describe_success);" \
    "see journalctl -u $unit, and after the repair run systemctl start $unit"
  exit 1
}

# last_result prints the name of the newest stamp. An early start is no run.
# The "~" sorts last, so that success counts if two stamps have the same time.
last_result() {
  find "$stamps" -type f ! -name early -printf '%T@ %f\n' 2>/dev/null |
    sed 's/ success$/~ success/' |
    sort |
    sed -n '$s/.* //p'
}

check_last_run() {
  result=$(last_result)
  if [ "$result" = exit-code ] && [ -s "$reason_file" ]; then
    fail "has failed ($(head -n 1 "$reason_file"))"
  fi
  if [ "${result:-success}" != success ]; then
    fail "has failed ($result)"
  fi
  # Without its directory (200) or its user (217), a job cannot write a stamp either.
  case $(show "$unit.service" ExecMainStatus) in
  200 | 217) fail "cannot start" ;;
  esac
}

# A stamp in the future would pass for the result of each run until then.
check_stamps() {
  stamp=$(find "$stamps" -type f -newermt "@$((now + 60))" 2>/dev/null | head -n 1)
  if [ -n "$stamp" ]; then
    echo "the job $name has a stamp in the future, which hides its failures;" \
      "see whether the clock is right, and then delete $stamp"
    exit 1
  fi
}

# waiting_since prints the time after which the next run is due: that of the last success, or of a new schedule.
waiting_since() {
  since=$(later "$success" "$(modified "$timer_file")")
  since=$(later "$since" "$(modified "$stamps/early")") # an undo brings the former time of the timer's file back
  if [ "$success" = 0 ]; then
    since=$(later "$since" "$(modified "$service_file")")
  fi
  echo "$since"
}

# latest_start DUE: a run that the machine has missed follows after the start of the timer.
latest_start() {
  start=$1
  timer_started=$(show "$unit.timer" ActiveEnterTimestamp)
  if [ -n "$timer_started" ]; then
    start=$(later "$start" "$(date -d "$timer_started" +%s)")
  fi
  echo $((start + $(random_delay)))
}

check_schedule() {
  due=$(due_after "$(waiting_since)")
  if [ -z "$due" ] || [ "$now" -lt "$due" ]; then
    return
  fi
  latest=$(latest_start "$due")
  if [ "$now" -le $((latest + 60)) ]; then
    return
  fi
  if [ -z "$(show "$unit.service" Job)" ]; then
    fail "has not run"
  fi
  # A run may last until the following one is due, and at least for an hour.
  following=$(due_after "$latest")
  if [ "$now" -gt "$(later "${following:-0}" $((latest + 3600)))" ]; then
    fail "does not end"
  fi
}

success=$(modified "$stamps/success")
check_stamps
check_last_run
check_schedule

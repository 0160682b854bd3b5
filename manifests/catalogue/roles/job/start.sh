#!/bin/sh
# start.sh NAME COMMAND…: runs the command of a job. Managed by settle.

# is_early NAME: succeeds if the timer has started the job for a time from before its schedule was applied.
# systemd catches up on such a time as soon as it loads a new schedule.
# The body is a subshell, so that the job does not get these variables.
is_early() (
  [ -n "${TRIGGER_UNIT-}" ] || return 1
  export LC_ALL=C
  export PATH=/usr/bin:/bin
  unset TZ # the timer has the zone of the machine
  timer=/etc/systemd/system/job-$1.timer
  now=$(date +%s)
  applied=$(stat -c %Z "$timer") || return 1
  [ "$applied" -le "$now" ] || return 1

  schedule=$(sed -n 's/^OnCalendar=//p' "$timer")
  times=$(systemd-analyze calendar --base-time="@$applied" "$schedule") || return 1
  first=$(echo "$times" | sed -n 's/^ *\(Next elapse\|(in UTC)\): //p' | tail -n 1)
  [ "$first" = never ] || [ "$now" -lt "$(date -d "$first" +%s)" ]
)

# offer_reason_file NAME: names the file in which a job of root may say why it fails. due.sh reads it.
offer_reason_file() {
  if [ -w /run ] && /bin/mkdir -p /run/settle-job; then
    export JOB_REASON_FILE="/run/settle-job/$1"
    /bin/rm -f "$JOB_REASON_FILE"
  fi
}

if is_early "$1"; then
  echo "the schedule is new, and its first time has not come yet"
  # The unit takes this signal for neither a failure nor a run. No exit code would do, as a command may use any.
  kill -s VTALRM $$
fi
offer_reason_file "$1"
shift
exec "$@"

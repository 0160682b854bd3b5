#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -euf

# find_file sets file. cron skips one with a dot or another sign in its name. The prefix keeps the files of packages safe.
find_file() {
  name=$SETTLE_PROP_name
  case $name in *[!A-Za-z0-9_-]*) name=$(printf %s "$name" | sed 's/[^A-Za-z0-9_-]/_/g') ;; esac
  file=/etc/cron.d/settle-$name
}

# render prints the file. With -v explain=1 it prints what is wrong with the declaration instead.
render() { awk "$@" -f "${0%/*}/render.awk"; }

has_cron() { command -v cron || command -v crond || command -v crontab; } >/dev/null

# check_cron prints @unmet and fails if no job runs, now or after a boot. Without systemd, as in a container or an image
# build, something else starts cron. systemctl runs only if the symlinks of an active and enabled unit are missing.
check_cron() {
  has_cron || { echo '@unmet=cron is not installed, so the job does not run: install the package cron (Debian) or cronie (Fedora)' && return 1; }
  [ -d /run/systemd/system ] || return 0
  for unit in cron crond cronie ''; do [ ! -f "/lib/systemd/system/$unit.service" ] || break; done
  [ -n "$unit" ] || return 0
  if [ ! -L "/run/systemd/units/invocation:$unit.service" ] && ! systemctl -q is-active "$unit.service"; then
    fault='is not running, so the job does not run'
  elif [ ! -L "/etc/systemd/system/multi-user.target.wants/$unit.service" ] && ! systemctl -q is-enabled "$unit.service"; then
    fault='is disabled, so the job will not run after a boot'
  else
    return 0
  fi
  echo "@unmet=the service $unit $fault: declare service: [$unit: {ensure: running, enable: true}]" && return 1
}

# describe prints the properties of the job in the file.
describe() {
  awk '
    /^[ \t]*(#|$)/ { next }
    /^[A-Za-z_][A-Za-z0-9_]*=/ {
      key = substr($0, 1, index($0, "=") - 1); text = substr($0, length(key) + 2)
      if (text ~ /^(".*"|\047.*\047)$/) text = substr(text, 2, length(text) - 2)
      if (key == "SETTLE_COMMAND") stored = text; else variables[key] = text
      next
    }
    !user {
      fields = $1 ~ /^@/ ? 1 : 5; user = $(fields + 1); command = $0
      for (i = 0; i <= fields; i++) { if (i < fields) schedule = schedule (i ? " " : "") $(i + 1); sub(/^[ \t]*[^ \t]+[ \t]*/, "", command) }
      gsub(/\\%/, "%", command)
    }
    END {
      print "schedule=" schedule "\nuser=" user "\ncommand=" (stored ? stored : command) "\nenvironment="
      for (key in variables) print "environment=" key "=" variables[key]
    }'
}

# check_user refuses a user that cron would not find: it looks up names, and id also takes numbers.
check_user() {
  user=$SETTLE_PROP_user
  if ! known=$(id -nu -- "$user" 2>/dev/null); then
    printf '@refuse=the user %s does not exist, and cron would skip the job\n@waits=user %s\n' "$user" "$user"
  elif [ "$known" != "$user" ]; then
    case $user in *[!+0-9]*) ;; *) printf '@refuse=cron takes no number for a user, and would skip the job: write user: %s\n' "$known" ;; esac
  fi
}

# report_former prints the job in the file for an undo, which can only write the file as settle does.
report_former() {
  describe <"$file" | sed 's/^/@former=/'
  awk 'NR == 1 ? !/^# Written by settle/ : !/^[A-Za-z_][A-Za-z0-9_]*=/ && jobs++ { print "@lasting=its file was edited by hand"; exit }' "$file"
}

get() {
  if [ "$SETTLE_PROP_ensure" = absent ]; then
    if [ -e "$file" ]; then echo ensure=present && report_former; else echo ensure=absent; fi
    return
  fi
  [ -z "${SETTLE_PROP_file-}" ] || echo '@refuse=file is for a job with ansible: true'
  [ "$SETTLE_PROP_user" = root ] || check_user
  if [ ! -e "$file" ]; then
    render -v explain=1
    echo ensure=absent
    return
  fi
  echo ensure=present
  check_cron || :
  [ "$(stat -c %u:%a "$file")" = 0:600 ] || printf '@drift=%s has another owner or mode\n@lasting=it repairs the owner or mode\n' "$file"
  if render | cmp -s - "$file"; then
    printf '@same=%s\n' schedule user command environment
    return
  fi
  render -v explain=1
  report_former
  # Both sides are read in the same way, so that only real differences show.
  want=$(render | describe | sort) have=$(describe <"$file" | sort)
  [ "$have" != "$want" ] || printf '@drift=%s was edited\n' "$file"
  for property in schedule user command environment; do
    lines=$(printf '%s\n' "$have" | grep -a "^$property=")
    if [ "$lines" = "$(printf '%s\n' "$want" | grep -a "^$property=")" ]; then echo "@same=$property"; else printf '%s\n' "$lines"; fi
  done
}

# each NUMBER hands a job to render.awk if its user, and the owner and mode of its file, are right.
each() {
  [ "${SETTLE_PROP_ansible-}" != true ] && [ -z "${SETTLE_PROP_file-}" ] || return 0
  find_file
  case $SETTLE_PROP_ensure:$private in present:*"/settle-$name/"*) ;; *) return 0 ;; esac
  case $users in *" $SETTLE_PROP_user "*) ;; *) [ -z "$(check_user)" ] || return 0 ;; esac
  users="$users$SETTLE_PROP_user " jobs="$jobs $1"
  export "JOB$1_file=$file" "JOB$1_schedule=$SETTLE_PROP_schedule" "JOB$1_user=$SETTLE_PROP_user" \
    "JOB$1_command=$SETTLE_PROP_command" "JOB$1_environment=${SETTLE_PROP_environment-}"
}

# get_many does not call get, so a new test belongs into both.
get_many() {
  check_cron >/dev/null && [ -d /etc/cron.d ] || return 0
  private=$(find /etc/cron.d/ -maxdepth 1 -type f -uid 0 -perm 600 -printf /%f/) users=' root ' jobs=''
  eval "$SETTLE_EACH"
  [ -z "$jobs" ] || render -v many="$jobs"
}

if [ "$1" != get_many ] && [ "${SETTLE_PROP_ansible-}" = true ]; then
  # shellcheck source=crontab.sh
  . "${0%/*}/crontab.sh"
  "${1}_marked"
  exit
fi
[ "$1" = get_many ] || find_file
case $1 in
get) get ;;
get_many) get_many ;;
set)
  mkdir -p /etc/cron.d
  umask 077
  rm -f "$file.new"
  render >"$file.new"
  mv -f "$file.new" "$file"
  ;;
remove) rm -f "$file" ;;
esac

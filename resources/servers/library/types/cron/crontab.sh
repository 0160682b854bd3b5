# A job with ansible: true is the line after "#Ansible: NAME" in a crontab that it shares with other jobs.
# shellcheck shell=sh disable=SC2154 # settle sets SETTLE_PROP_*

case ${SETTLE_PROP_file-} in
'') table='' ;;
/*) table=$SETTLE_PROP_file ;;
*) table=/etc/cron.d/$SETTLE_PROP_file ;;
esac
[ ! -L "$table" ] || table=$(readlink -f "$table")
MARKER="#Ansible: $SETTLE_PROP_name"
JOB=$(printf %s "${SETTLE_PROP_schedule-} ${table:+$SETTLE_PROP_user }${SETTLE_PROP_command-}")
export MARKER JOB

# read_table prints the crontab. It fails when there is one that it cannot read, because set would replace it.
read_table() {
  if [ -n "$table" ]; then
    [ ! -e "$table" ] || cat "$table"
  elif command -v crontab >/dev/null && id -- "$SETTLE_PROP_user" >/dev/null 2>&1; then
    complaint=$(crontab -u "$SETTLE_PROP_user" -l 2>&1 >/dev/null) || case $complaint in
    'no crontab for'*) return 0 ;;
    *) echo "$complaint" >&2 && return 1 ;;
    esac
    crontab -u "$SETTLE_PROP_user" -l
  fi
}

# write_table TEXT replaces the crontab. A file without lines is removed.
write_table() {
  if [ -z "$table" ]; then
    printf '%s\n' "$1" | sed '1{/^$/{$d;};}' | crontab -u "$SETTLE_PROP_user" -
  elif [ -z "$(printf %s "$1" | tr -d '[:space:]')" ]; then
    rm -f "$table"
  else
    umask 022
    rm -f "$table.settle-new"
    [ ! -e "$table" ] || cp -p "$table" "$table.settle-new"
    printf '%s\n' "$1" >"$table.settle-new"
    mv -f "$table.settle-new" "$table"
  fi
}

# describe_job prints the properties of the job on standard input.
describe_job() {
  awk -v has_user="${table:+1}" '{
    fields = $1 ~ /^@/ ? 1 : 5; command = $0
    for (i = 1; i <= fields; i++) schedule = schedule (i > 1 ? " " : "") $i
    for (i = 0; i < fields + has_user; i++) sub(/^[ \t]*[^ \t]+[ \t]*/, "", command)
    print "schedule=" schedule "\ncommand=" command "\nuser=" (has_user ? $(fields + 1) : ENVIRON["SETTLE_PROP_user"]) "\nenvironment="
  }'
}

# has_unmarked TEXT succeeds if a crontab has the job without any marker.
has_unmarked() {
  printf '%s\n' "$1" | awk '$0 == ENVIRON["JOB"] && last !~ /^#Ansible: / { found = 1 } { last = $0 } END { exit !found }'
}

get_marked() {
  text=$(read_table)
  if [ "$SETTLE_PROP_ensure" = present ]; then
    [ -z "${SETTLE_PROP_environment-}" ] || echo '@refuse=a job with ansible: true shares its crontab with others, so it takes no environment'
    [ "$SETTLE_PROP_user" = root ] || check_user
    [ -n "$table" ] || command -v crontab >/dev/null || printf '@refuse=the program crontab is missing: install the package cron (Debian) or cronie (Fedora)\n@waits=program crontab\n'
  fi
  found=$(printf '%s\n' "$text" | awk 'follows { print; exit } { follows = $0 == ENVIRON["MARKER"] }')
  if [ -z "$found" ] && [ "$SETTLE_PROP_ensure" = present ] && has_unmarked "$text"; then
    printf 'ensure=present\n@drift=its marker is missing\n@lasting=the job was there without a marker\n'
    printf '@same=%s\n' schedule user command environment
    return
  elif [ -z "$found" ]; then
    echo ensure=absent
    return
  fi
  echo ensure=present
  [ "$SETTLE_PROP_ensure" = absent ] || check_cron || :
  if [ "$found" = "$JOB" ]; then
    printf '@same=%s\n' schedule user command environment
    return
  fi
  printf '%s\n' "$found" | describe_job
  case $found in '#'*) echo '@lasting=the job was disabled' ;; *) printf '%s\n' "$found" | describe_job | sed 's/^/@former=/' ;; esac
  if [ "$SETTLE_PROP_ensure" = present ] && [ "$(printf '%s\n' "$found" | describe_job)" = "$(printf '%s\n' "$JOB" | describe_job)" ]; then
    echo '@drift=its line has other spaces'
  fi
}

# set_marked replaces the job below its marker. Otherwise it marks the same job that was written by hand, or adds it.
set_marked() {
  text=$(read_table)
  text=$(printf %s "$text" | awk '
    { line[NR] = $0; if ($0 == ENVIRON["MARKER"]) marked = 1 }
    END {
      for (i = 1; i <= NR; i++) {
        if (line[i] == ENVIRON["MARKER"]) { print line[i++]; print ENVIRON["JOB"]; continue }
        if (!marked && line[i] == ENVIRON["JOB"] && line[i - 1] !~ /^#Ansible: /) { print ENVIRON["MARKER"]; marked = 1 }
        print line[i]
      }
      if (!marked) print ENVIRON["MARKER"] "\n" ENVIRON["JOB"]
    }')
  write_table "$text"
}

remove_marked() {
  text=$(read_table)
  text=$(printf %s "$text" | awk 'follows { follows = 0; next } $0 == ENVIRON["MARKER"] { follows = 1; next } { print }')
  write_table "$text"
}

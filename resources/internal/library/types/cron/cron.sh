#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -euf

# cron skips a file with a dot or another sign in its name. The prefix keeps the files of packages safe.
name=$SETTLE_PROP_name
case $name in *[!A-Za-z0-9_-]*) name=$(printf %s "$name" | sed 's/[^A-Za-z0-9_-]/_/g') ;; esac
file=/etc/cron.d/settle-$name

# render prints the file. With -v explain=1 it prints what is wrong with the declaration instead.
# shellcheck disable=SC2016 # the text is for awk
render() {
  awk "$@" '
    function refuse(text) { if (explain) print "@refuse=" text }
    function add(line) {
      if (length(line) > 990) refuse("cron takes no line of more than 990 characters: put the command into a script")
      if (!explain) print line
    }
    # cron has no escapes in a variable, and takes quotes away only from its ends.
    function variable(key, text, quote) {
      if (text ~ /^$|^["\047 ]/) quote = index(text, "\"") ? "\047" : "\""
      if (quote && index(text, quote)) refuse(key " has both kinds of quotes, and cron cannot keep it: start it with another character")
      add(key "=" quote text quote)
    }
    function number(word, at) {
      if ((at = index("sun mon tue wed thu fri sat", word))) return (at - 1) / 4
      if ((at = index("jan feb mar apr may jun jul aug sep oct nov dec", word))) return (at + 3) / 4
      return word + 0
    }
    BEGIN {
      for (i = split(tolower(ENVIRON["SETTLE_PROP_schedule"]), parts, /[ ,]+/); i > 0; i--) {
        n = split(parts[i], ends, /[-\/]/)
        if (parts[i] ~ /-/ && number(ends[1]) > number(ends[2])) refuse("the range " parts[i] " runs backwards: write two ranges")
        if (parts[i] ~ /^[^*-]*\//) refuse("the step in " parts[i] " needs a range or * before it")
      }
      add("# Written by settle, which undoes changes to this file.")
      n = split(ENVIRON["SETTLE_PROP_environment"], pairs, "\n")
      for (i = 1; i <= n; i++) { at = index(pairs[i], "="); variable(substr(pairs[i], 1, at - 1), substr(pairs[i], at + 1)) }
      command = ENVIRON["SETTLE_PROP_command"]
      gsub(/^[ \t\n]+|\n$/, "", command)
      # The crons disagree on a backslash before a backslash or %, but all leave a variable alone.
      if (command ~ /\\([\\%]|$)/) { variable("SETTLE_COMMAND", command); command = "eval \"$SETTLE_COMMAND\"" }
      gsub(/%/, "\\\\&", command)
      add(ENVIRON["SETTLE_PROP_schedule"] " " ENVIRON["SETTLE_PROP_user"] " " command)
    }'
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
  [ "$SETTLE_PROP_user" = root ] || check_user
  if [ ! -e "$file" ]; then
    render -v explain=1
    echo ensure=absent
    return
  fi
  echo ensure=present
  command -v cron >/dev/null || command -v crond >/dev/null || command -v crontab >/dev/null ||
    echo '@warning=cron is not installed, so the job does not run: install the package cron (Debian) or cronie (Fedora)'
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

case $1 in
get) get ;;
set)
  mkdir -p /etc/cron.d
  umask 077
  rm -f "$file.new"
  render >"$file.new"
  mv -f "$file.new" "$file"
  ;;
remove) rm -f "$file" ;;
esac

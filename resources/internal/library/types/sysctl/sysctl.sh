#!/bin/sh
# The object is the line in the file. The kernel keeps its value when the line goes.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -euf
name=$SETTLE_PROP_name file=$SETTLE_PROP_file
# The kernel takes only numbers for a switch.
case ${SETTLE_PROP_value-} in
[Tt]rue | [Yy]es) SETTLE_PROP_value=1 ;;
[Ff]alse | [Nn]o) SETTLE_PROP_value=0 ;;
esac

# As in sysctl.d(5): after a first dot, a slash stands for a dot in the name of an interface.
case ${name%%/*} in
*.*) setting=/proc/sys/$(printf %s "$name" | tr ./ /.) ;;
*) setting=/proc/sys/$name ;;
esac

# The kernel prints tabs between numbers.
words() {
  # shellcheck disable=SC2048,SC2086 # it splits on purpose
  set -- $*
  printf '%s\n' "$*"
}

# scan PROGRAM FILE…: runs awk with "is" true and "value" set in the lines of this setting.
scan() {
  program=$1 && shift
  awk '
    function plain(text) { gsub(/[ \t\r]+/, " ", text); gsub(/^ | $/, "", text); return text }
    BEGIN { name = ENVIRON["SETTLE_PROP_name"]; gsub("/", ".", name) }
    { at = index($0, "="); key = plain(substr($0, 1, at - 1)); sub(/^-/, "", key); gsub("/", ".", key); is = key == name; value = plain(substr($0, at + 1)) }
  '"$program" "$@"
}

# The files apply in the order of their names, and /etc hides the same name elsewhere.
warn_of_later_files() {
  set +f
  set --
  for other in /etc/sysctl.d/*.conf /run/sysctl.d/*.conf /usr/local/lib/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf /etc/sysctl.conf; do
    [ ! -r "$other" ] || set -- "$@" "$other"
  done
  scan '
    function order(file) { if (file == "/etc/sysctl.conf") return "~"; sub(/.*\//, "", file); return file }
    BEGIN { for (i = ARGC - 1; i > 0; i--) first[order(ARGV[i])] = ARGV[i]; last = order(ENVIRON["SETTLE_PROP_file"]) }
    is && order(FILENAME) >= last && first[order(FILENAME)] == FILENAME && FILENAME != ENVIRON["SETTLE_PROP_file"] {
      last = order(FILENAME); file = FILENAME; later = value
    }
    END {
      if (file != "" && later != plain(ENVIRON["SETTLE_PROP_value"]))
        print "@warning=" file " comes later at boot, and sets " name " to " later ": remove that line"
    }' "$@" </dev/null
}

get() {
  stored=
  [ ! -e "$file" ] || stored=$(scan 'is { found = "value=" value } END { print found }' "$file")
  if [ -n "$stored" ]; then echo ensure=present; else echo ensure=absent; fi
  printf '@object=%s %s\n' "$setting" "$(readlink -m "$file")"
  [ "$SETTLE_PROP_ensure" = present ] || return 0
  want=$(words "$SETTLE_PROP_value") && now=$want
  if [ -f "$setting" ]; then
    now=$(words "$(cat "$setting")")
  elif [ "$SETTLE_PROP_optional" = false ]; then
    echo "the kernel has no setting $name: correct the name, load its module first, or set optional: true" >&2
    exit 1
  fi
  if [ "$stored" = "value=$want" ]; then
    if [ "$now" = "$want" ]; then echo @same=value; else printf 'value=%s\n' "$now"; fi
  else
    [ -z "$stored" ] || printf '%s\n' "$stored"
    [ "$now" = "$want" ] || [ "$stored" = "value=$now" ] || printf '@drift=the kernel has %s\n' "$now"
  fi
  warn_of_later_files
}

# write_line LINE: puts the line in the place of the old ones. An empty line removes them.
write_line() {
  file=$(readlink -m "$file")
  mkdir -p "${file%/*}"
  if [ -e "$file" ]; then cp -a "$file" "$file.settle-new" && old=$file; else old=/dev/null; fi
  export LINE="$1"
  scan 'BEGIN { line = ENVIRON["LINE"] } !is { print } is && line != "" { print line; line = "" } END { if (line != "") print line }' "$old" >"$file.settle-new"
  mv "$file.settle-new" "$file"
  case $file in /etc/sysctl.d/99-settle-*) [ -s "$file" ] || rm "$file" ;; esac
}

case $1 in
get) get ;;
set)
  # The kernel comes first, so that a value that it refuses is not stored.
  [ ! -f "$setting" ] || printf '%s\n' "$SETTLE_PROP_value" | tee "$setting" >/dev/null
  write_line "$name = $SETTLE_PROP_value"
  ;;
remove) write_line '' ;;
esac

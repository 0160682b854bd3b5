# What the programs in sh share for the verb list.
# shellcheck shell=sh disable=SC2154,SC2034 # settle sets SETTLE_SINCE, and the programs use nl
nl='
'

# emit NAME [PROPERTY=VALUE | @KEY=VALUE]… prints one line of JSON, without the empty values. A list has an item in each line.
emit() (
  count=0 # every user can read the arguments of awk, so the values go into its environment
  for word; do count=$((count + 1)) && export "word$count=$word"; done
  LC_ALL=C exec awk -v count=$count '
    function quote(text, done, i, c) {
      for (i = 1; (c = substr(text, i, 1)) != ""; i++) done = done (c in escapes ? escapes[c] : c)
      return "\"" done "\""
    }
    BEGIN {
      for (i = 1; i < 93; i++) if (i < 32 || i == 34 || i == 92) escapes[sprintf("%c", i)] = sprintf("\\u%04x", i)
      for (i = 2; i <= count; i++) {
        word = ENVIRON["word" i]; at = index(word, "="); key = substr(word, 1, at - 1); text = substr(word, at + 1)
        if (text == "") continue
        if (sub(/^@/, "", key)) keys = keys "," quote(key) ":" (key == "data" ? text : quote(text))
        else properties = properties "," quote(key) ":" quote(text)
      }
      print "{\"name\":" quote(ENVIRON["word1"]) (properties ? ",\"properties\":{" substr(properties, 2) "}" : "") keys "}"
    }'
)

note() { emit '' "@notes=$1"; }

# is_new PATH… reports whether one of them has changed since the image was made. A copy may keep an old time of modification.
is_new() {
  for changed in $(stat -c %Z -- "$@" 2>/dev/null); do [ "$changed" -lt "$SETTLE_SINCE" ] || return 0; done
  return 1
}

# find_package PATH prints the package that has a file. dpkg --search is much slower.
find_package() { grep -lsxF -e "$1" -e "${1#/usr}" /var/lib/dpkg/info/*.list | sed 's,.*/,,; s/\.list$//; s/:.*//; q'; }

# first_installed PACKAGE… prints the first of them that dpkg has installed.
first_installed() {
  for candidate; do [ ! -e "/var/lib/dpkg/info/$candidate.md5sums" ] || { echo "$candidate" && return; }; done
}

# Asking pip takes half a second. So a record holds what was declared and installed when pip last
# ran, and get asks pip only when that has changed.
# shellcheck shell=sh disable=SC2154 # the files of the program share their variables

# pick KIND TEXT prints the values of the lines KIND=VALUE.
pick() {
  while IFS= read -r line; do
    case $line in "$1="*) printf '%s\n' "${line#*=}" ;; esac
  done <<EOF
$2
EOF
}

label() {
  while IFS= read -r line; do [ -z "$line" ] || printf '%s=%s\n' "$1" "$line"; done <<EOF
$2
EOF
}

# list_installed prints the packages of the interpreter that the environment has now.
list_installed() {
  version=$(readlink -e "$path/bin/python") || return 0
  case ${version##*/} in python3.*) version=${version##*/} ;; *) version='*' ;; esac
  # shellcheck disable=SC2231 # the version may be a pattern
  for info in "$path"/lib/$version/site-packages/*.dist-info; do
    info=${info##*/}
    [ "$info" = '*.dist-info' ] || printf 'installed=%s\n' "${info%.dist-info}"
  done
}

# describe ANSWER prints the record for the present state. The answer of ask.py, or an earlier record, names the files that count.
describe() {
  show "$(
    printf '%s\n' format=2 "python=$python" "requirements=$requirements"
    label packages "$packages"
    label options "$options"
  )"
  [ "$system" = true ] || list_installed
  text=$1
  set --
  while IFS= read -r line; do
    case $line in watch=*) set -- "$@" "${line#*=}" ;; link=*) ;; *) continue ;; esac
    printf '%s\n' "$line"
  done <<EOF
$text
EOF
  case $#:${1-} in
  0:) ;;
  "1:$requirements") cksum "$1" 2>&1 || true ;;
  *) find -H "$@" -type f ! -name '*.pyc' -exec cksum {} + 2>&1 | cksum ;;
  esac
}

# is_current tells whether the record describes the present state.
is_current() { [ -r "$record" ] && noted=$(cat "$record") && [ "$noted" = "$(describe "$noted")" ]; }

write_record() { describe "$1" >"$record.$$" && mv -f "$record.$$" "$record"; }

# compare_with_0_3 reads a record of settle 0.3, which has the lines of the requirements files. It prints "same" if
# they prove that nothing is due, "unsure" if only pip knows what they stand for, and nothing if they differ.
compare_with_0_3() {
  { printf 'python=%s\n' "$python" && label packages "$packages" && list_installed; } | awk '
    function add(line) { gsub(/:\/\/[^\/ ]*@/, "://***@", line); now[line]; if (!(line in noted) && line !~ /^installed=/) differs = 1 }
    function read(file, line, dir, found) {
      if (seen[file]++) return
      dir = file; sub(/[^\/]*$/, "", dir)
      while ((found = getline line <file) > 0) {
        sub(/(^|[ \t])#.*|\r$/, "", line); gsub(/^[ \t]+|[ \t\\]+$/, "", line)
        if (line != "") add("requirement=" line)
        if (line !~ /:\/\// && sub(/^(-[rc]|--requirement|--constraint)[ =]*/, "", line)) read(line ~ /^\// ? line : dir line)
        else if (line != "" && line !~ /^(--hash|-i|--(extra-)?index-url|--no-index|-f|--find-links)/ && (line !~ /^[A-Za-z0-9]/ || line ~ /\//)) unsure = 1
      }
      if (found < 0) differs = 1
    }
    FILENAME != "-" { if ($0 != "") noted[$0]; next }
    { add($0); if (/^packages=.*\//) unsure = 1 }
    END {
      if (ENVIRON["SETTLE_PROP_requirements"] != "") read(ENVIRON["SETTLE_PROP_requirements"])
      for (line in noted) if (!(line in now)) differs = 1
      if (!differs) print unsure ? "unsure" : "same"
    }' "$record" -
}

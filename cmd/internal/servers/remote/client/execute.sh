# Runs the text of settle run, and writes no file. $1 is that text, and $2 the line that follows its output.
# The first line of the input starts it. Each further line is a signal of the operator.
# Each variable in the list $3 that names a missing locale is set to $4, as in package locale.
for settle_variable in $(command -v locale >/dev/null && echo "$3"); do
  eval "settle_locale=\${$settle_variable-}"
  [ -z "${settle_locale-}" ] || [ -z "$(env "LC_ALL=$settle_locale" locale charmap 2>&1 >/dev/null)" ] || export "$settle_variable=$4"
done
printf '\n@%s system - - -\n' settle
read -r _ || exit
exec 3<&0
# shellcheck disable=SC2046 # without setsid, a signal reaches the shell alone
$(command -v setsid) sh -c "$1" </dev/null 3<&- &
pid=$!
for signal in TERM KILL; do
  read -r _ || break
  kill -s "$signal" -- "-$pid" || kill -s "$signal" "$pid"
done <&3 >/dev/null 2>&1 &
wait "$pid" 2>/dev/null
printf '\n%s %s\n' "$2" "$?"

# Finds or receives settle on a host, and starts it. It runs as the account that settle
# runs as, and needs a POSIX shell and its utilities. The operator sends one line for each
# answer that it has read, so no command reads what is meant for the next one.
# sudo quotes this script when it refuses, so the mark is written in two parts.
say() { printf '\n@%s %s\n' settle "$*"; }
set -f
uid=$(id -u)
if [ -n "${SETTLE_STATE_DIR-}" ]; then
  home=${SETTLE_STATE_DIR%/}-ssh
elif [ "$uid" = 0 ]; then
  home=/var/lib/settle-ssh
else
  home=${XDG_STATE_HOME:-$HOME/.local/state}/settle-ssh
fi
[ -d "$home/programs" ] || (umask 077 && mkdir -p "$home/programs") || exit
cd "$home" || exit
# shellcheck disable=SC2046 # the fields are wanted
set -- $(ls -ldn .)
case $3:$1 in
"$uid":d????-??-?*) ;;
*)
  echo "another user may write $home, and settle runs what is in it: remove it"
  exit 1
  ;;
esac
part=programs/$$.part
trap 'rm -f "$part"' EXIT
trap 'exit 1' HUP PIPE TERM
command -v gzip >/dev/null && filter=gzip || filter=cat
say system "$(uname -sm)" "$filter"
# has_identity PROGRAM IDENTITY: succeeds if the program has this version, or if IDENTITY is empty.
has_identity() {
  [ -n "$2" ] || return 0
  found=$("$1" __ssh identity </dev/null) || return
  [ "$found" = "$2" ] || ! echo "its version is \"${found%/*}\""
}
while read -r order id argument; do
  case $order in
  kept)
    # shellcheck disable=SC3013 # every shell has -nt
    [ -x "programs/$id" ] && [ -f "programs/$id.ok" ] && [ ! "programs/$id" -nt "programs/$id.ok" ] &&
      has_identity "programs/$id" "$argument" && exec "programs/$id" __ssh serve
    ;;
  installed)
    [ "$(settle __ssh identity 2>/dev/null </dev/null)" = "$id" ] && exec settle __ssh serve
    ;;
  take)
    say waiting
    if [ "$filter" = gzip ]; then head -c "$argument" | gzip -dc; else head -c "$argument"; fi >"$part" || exit
    ;;
  start)
    chmod 700 "$part" && has_identity "$part" "$argument" && "$part" __ssh install "$part" "$id" </dev/null && exec "programs/$id" __ssh serve
    rm -f "$part"
    ;;
  esac
  say next
done

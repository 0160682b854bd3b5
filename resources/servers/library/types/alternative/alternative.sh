#!/bin/sh
# The object is the manual choice: it is absent while the name is in automatic mode.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
name=$SETTLE_PROP_name path=${SETTLE_PROP_path-}
command -v update-alternatives >/dev/null || { echo "update-alternatives is missing: install the package dpkg or alternatives" >&2 && exit 1; }

# The priority that settle has replaced, as "FORMER OURS PATH". update-alternatives keeps only one.
memory=/var/lib/settle-alternatives/$name

# Debian's program and Red Hat's share only this form of output.
look() { shown=$(update-alternatives --display "$name" 2>/dev/null) || shown=; }
pick() { printf '%s\n' "$shown" | sed -n "$1"; }
find_priority() { printf '%s\n' "$shown" | choice=$1 awk 'index($0, ENVIRON["choice"] " - ") == 1 { print $NF }'; }
look
current=$(pick 's/^ *link currently points to //p')
link=$(pick 's/^  link [^ ]* is \(\/.*\)/\1/p')
priority=$(find_priority "$path")

# Both programs store the mode, the link, and then a name and a link for each dependent link.
read_links() { cat "/var/lib/dpkg/alternatives/$name" "/var/lib/alternatives/$name" "/etc/alternatives.admindir/$name" 2>/dev/null | sed '/^$/q'; }

# register LINK PATH PRIORITY: --install deletes the dependent links that it is not given, such as manual pages.
register() {
  dependents=$(printf '%s\n' "$shown" | choice=$2 awk '
    /^[^ ]/ { is = index($0, ENVIRON["choice"] " - ") == 1 }
    is && sub(/^ +(slave|follower) /, "") && /: \//')
  set -- "$1" "$name" "$2" "$3"
  while IFS= read -r line; do
    [ -n "$line" ] || continue
    called=$(read_links | dependent=${line%%: *} awk 'is { print; exit } { is = NR > 2 && $0 == ENVIRON["dependent"] }')
    [ -n "$called" ] || { echo "cannot find the link of ${line%%: *}, which a new priority would delete: leave out priority" >&2 && exit 1; }
    set -- "$@" --slave "$called" "${line%%: *}" "${line#*: }"
  done <<END
$dependents
END
  update-alternatives --install "$@"
}

# restore_priority gives a choice its former priority, unless someone has set another one since.
restore_priority() {
  [ -f "$memory" ] || return 0
  read -r former ours choice <"$memory"
  [ "$(find_priority "$choice")" != "$ours" ] || register "$(read_links | sed -n 2p)" "$choice" "$former"
  rm "$memory"
  look
}

set_choice() {
  [ ! -f "$memory" ] || [ "$(cut -d ' ' -f 2- "$memory")" = "${SETTLE_PROP_priority-$priority} $path" ] || restore_priority
  priority=$(find_priority "$path")
  wanted=${SETTLE_PROP_priority:-${priority:-50}}
  if [ "${priority:-$wanted}" != "$wanted" ]; then
    mkdir -p "${memory%/*}"
    printf '%s %s %s\n' "$priority" "$wanted" "$path" >"$memory"
  fi
  if [ "$priority" != "$wanted" ] || [ "${SETTLE_PROP_link-$link}" != "${link:-${SETTLE_PROP_link-}}" ]; then
    register "$SETTLE_PROP_link" "$path" "$wanted"
  fi
  update-alternatives --set "$name" "$path"
}

get() {
  case $(pick 1p) in
  *manual*)
    printf 'ensure=present\npath=%s\npriority=%s\n' "$current" "$priority"
    [ "$current" = "$path" ] || printf '@former=priority=%s\n' "$(find_priority "$current")"
    [ -z "$link" ] || [ "$SETTLE_PROP_ensure" = present ] || printf 'link=%s\n' "$link"
    ;;
  *)
    echo ensure=absent
    [ -z "$current" ] || printf '@drift=the automatic choice is %s\n' "$current"
    ;;
  esac
  [ "$SETTLE_PROP_ensure" = present ] || return 0
  [ -n "$priority" ] || printf '@former=added=%s\n' "$path"
  if [ -n "$link" ]; then printf 'link=%s\n' "$link"; else echo @same=link; fi
  if [ ! -e "$path" ]; then
    printf '@refuse=%s does not exist: install it first\n@waits=path %s\n' "$path" "$path"
  elif [ -z "$priority" ] && [ -z "${SETTLE_PROP_link-}" ]; then
    choices=$(pick 's/^\(\/.*\) - .*priority.*/\1/p' | paste -sd ' ')
    printf '@refuse=%s is no choice for %s: give link to add it%s\n' "$path" "$name" "${choices:+, or name one of $choices}"
    printf '@waits=choice %s\n' "$path"
  elif called=${SETTLE_PROP_link:-$link} && [ -n "$called" ] && [ "$(readlink "$called")" != "/etc/alternatives/$name" ]; then
    if [ -e "$called" ] && [ ! -L "$called" ]; then
      printf '@refuse=%s is no link: move it away first\n' "$called"
    elif [ "$called" = "$link" ]; then
      printf '@drift=%s does not lead to /etc/alternatives/%s\n' "$link" "$name"
    fi
  fi
}

case $1 in
get) get ;;
set) set_choice ;;
remove)
  restore_priority
  update-alternatives --auto "$name"
  ;;
esac
# An undo also takes back the choice that settle has added.
[ "$1" = get ] || [ -z "${SETTLE_PROP_added-}" ] || update-alternatives --remove "$name" "$SETTLE_PROP_added"

#!/bin/sh
# Lists the manual choices.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/listing.sh
. "${0%/*}/listing.sh"

list_choice() {
  path=$(readlink "/etc/alternatives/$name") && [ -e "$path" ] || return 0
  package=$(find_package "$path")
  set -- "$name" "path=$path" "@packages=$package" "@paths=/etc/alternatives/$name$nl$link"
  script=$(cat "/var/lib/dpkg/info/$package.postinst" "/var/lib/dpkg/info/$package":*.postinst 2>/dev/null) || true
  case $script in
  *update-alternatives*) emit "$@" ;; # the package offers it on a new machine too
  *) emit "$@" "link=$link" "priority=$(choice=$path awk 'is { print; exit } { is = $0 == ENVIRON["choice"] }' "$file")" ;;
  esac
}

cd /var/lib/dpkg/alternatives 2>/dev/null || exit 0
find . -type f -newerct "@$SETTLE_SINCE" | sort | while IFS= read -r file; do
  name=${file#./}
  { read -r mode && read -r link; } <"$file" || continue
  if [ "$mode" = manual ]; then
    list_choice
  else
    path=$(readlink "/etc/alternatives/$name") || continue
    case $path in /opt/* | /usr/local/*) ;; *) continue ;; esac
    [ -n "$(find_package "$path")" ] || note "$name leads to $path only by its priority: choose it with update-alternatives --set, and it can be declared"
  fi
done

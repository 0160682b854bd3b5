#!/bin/sh
# Asks the repository when its settings are new or have changed. The object is a stamp: the repository has answered once.
# shellcheck disable=SC2154 # settle sets the properties
set -eu
name=$SETTLE_PROP_name
stamp=/var/lib/settle-pull/.asked-$name
refused=/run/settle-pull-$name.refused

# No push could correct the settings that a pull itself has applied.
is_in_pull() {
  grep -qF /job-settle-pull- /proc/self/cgroup
}

# In a pull, refuse makes the check settings fail, so that settle undoes the change.
refuse() {
  if is_in_pull; then
    cat "/etc/settle-pull/$name".* | sha256sum >"$refused"
  fi
  echo "this host cannot pull from $SETTLE_PROP_url: $1" >&2
  exit 1
}

# Prints the first paragraph of a text on one line.
first_paragraph() {
  echo "$1" | tr -d '\r' | sed '/^$/,$d' | paste -sd' '
}

# A repository does not list its commits, so the id of a commit counts as found.
is_found() {
  echo "$1" | grep -q '^found ' || echo "$SETTLE_PROP_ref" | grep -qxE '[0-9a-f]{40,64}'
}

ask() {
  rm -f "$refused"
  if ! answer=$("/etc/settle-pull/$name.sh" ask 2>&1); then
    refuse "$(first_paragraph "$answer")"
  fi
  if is_found "$answer"; then
    return 0
  fi
  missing="the repository has no branch or tag $SETTLE_PROP_ref"
  if is_in_pull; then
    refuse "$missing"
  fi
  echo "@note=$missing yet: pulls fail until you push it"
}

# The files of the role hold the properties, and refresh this object when they change.
report_properties_as_unchanged() {
  awk 'BEGIN {
    for (key in ENVIRON)
      if (sub(/^SETTLE_PROP_/, "", key) && key !~ /^(name|ensure)$/)
        print "@same=" key
  }'
}

case $1 in
get)
  if [ -e "$stamp" ]; then
    echo ensure=present
    report_properties_as_unchanged
  else
    echo ensure=absent
  fi
  ;;
set | refresh)
  if [ -z "${SETTLE_UNDOING-}" ]; then
    ask
  fi
  install -d -m 700 /var/lib/settle-pull
  touch "$stamp"
  ;;
remove) rm -f "$stamp" ;;
esac

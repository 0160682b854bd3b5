#!/bin/sh
# shellcheck source-path=SCRIPTDIR
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
exec </dev/null
project=$SETTLE_PROP_name
label=com.docker.compose
fail() { printf '%s\n' "$1" >&2 && exit 1; } # echo would respell a secret with a backslash, which settle then cannot hide

if ! command -v docker >/dev/null; then
  [ "$SETTLE_PROP_ensure" = present ] || { echo ensure=absent && exit; }
  fail "docker is missing: install the package docker.io, or Docker's own docker-ce"
fi

find_compose() {
  if docker compose version >/dev/null 2>&1; then
    program="docker compose"
  elif command -v docker-compose >/dev/null && ! head -c 2 "$(command -v docker-compose)" | grep -q '#!'; then # version 1 is a Python script
    program=docker-compose
  else
    fail "Compose 2.18 or later is missing: install the package docker-compose of Debian 13, or Docker's own docker-compose-plugin"
  fi
}

# The file - is standard input. It has the services of the manifest, in which $$ is a dollar.
enter() {
  [ -z "${inline+set}" ] || return 0 # a second call would lose the services
  find_compose
  cd "${SETTLE_PROP_directory-/}" 2>/dev/null || fail "there is no directory $SETTLE_PROP_directory"
  files=${SETTLE_PROP_files-} inline=
  if [ -n "${SETTLE_PROP_services-}" ]; then
    empty='{}' files="${files:+$files
}-"
    inline=$(printf '{"services": %s, "networks": %s, "volumes": %s}' "$SETTLE_PROP_services" "${SETTLE_PROP_networks-$empty}" "${SETTLE_PROP_volumes-$empty}" | sed 's/\$/$$/g')
    unset SETTLE_PROP_services SETTLE_PROP_networks SETTLE_PROP_volumes
  fi
  [ -z "$files" ] || export COMPOSE_FILE="$files" COMPOSE_PATH_SEPARATOR='
'
}

# Compose asks before it replaces a volume. The input has ended by then, which is a no.
compose() { printf %s "$inline" | $program --ansi never --project-name "$project" "$@"; }

list_containers() { docker ps --quiet --filter "label=$label.project=$project" --filter "label=$label.oneoff=False" "$@"; }

. "${0%/*}/containers.sh"
. "${0%/*}/health.sh"
. "${0%/*}/images.sh"
. "${0%/*}/volumes.sh"

get() {
  containers=$(list_containers --all)
  if [ -z "$containers" ]; then echo ensure=absent; else echo ensure=present; fi
  # Docker does not keep the files of a project, so an undo takes them from the record of its creation.
  [ -z "$containers" ] || printf '@former=%s\n' directory files services networks volumes
  [ -z "$containers" ] || echo @former=pull=false
  [ "$SETTLE_PROP_ensure" = present ] || [ -z "$(note_unnamed_volumes)" ] || echo '@lasting=new containers would lack the volumes without a name'
  [ "$SETTLE_PROP_ensure" = present ] || return 0
  enter
  if [ -z "$containers" ]; then
    compose config --quiet
    report_other_projects
    return
  fi
  # Only the dry run also sees a tag that has moved. Without --no-start it would wait for jobs for ever.
  steps=$(compose --dry-run up --no-start --remove-orphans 2>&1) || fail "$steps"
  printf '%s\n' "$steps" | sed -nE '
    /^Volume "[^"]+" exists but /{
      h
      s/^Volume "([^"]+)".*/@unmet=the volume \1 differs from its declaration, and stays as it is: declare it as it was, or save its data and remove it with docker volume rm/p
      g
    }
    s/.*Network ([^ ]+) +Removing *$/@drift=the network \1 differs from its declaration/p
    s/.*Container ([^ ]+) +Recreate *$/@drift=\1 differs from its file or image/p
    s/.*Container ([^ ]+) +Creating *$/@drift=\1 is missing/p
    s/.*Container ([^ ]+) +Removing *$/@drift=\1 has left the file/p' | sort -u
  report_states "$containers"
  [ "${SETTLE_PROP_pull-}" != true ] || [ -n "${SETTLE_SECOND_LOOK-}" ] || report_images
}

up() {
  if [ "$SETTLE_PROP_build" = true ]; then compose up --detach --remove-orphans --build; else compose up --detach --remove-orphans; fi
}

case $1 in
get) get ;;
health) report_health ;;
set)
  enter
  [ "${SETTLE_PROP_pull-}" != true ] || pull_images
  revive
  unnamed=$(note_unnamed_volumes)
  up
  restart_ended
  note_left_volumes "$unnamed"
  await_health
  ;;
refresh)
  # A container that has just been made needs no restart, and a finished job does not run again.
  before=$(list_containers)
  [ "$SETTLE_PROP_build:${SETTLE_PROP_wait-false}" = false:false ] || enter
  [ "$SETTLE_PROP_build" = false ] || up
  list_containers | grep -xF "$before" | xargs -r docker restart
  restart_ended
  await_health
  ;;
remove)
  find_compose
  note_unnamed_volumes
  $program --ansi never --project-name "$project" down --remove-orphans # by the name alone: the directory may be gone
  ;;
esac

#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
exec </dev/null
project=$SETTLE_PROP_name
fail() { echo "$1" >&2 && exit 1; }

if ! command -v docker >/dev/null; then
  [ "$SETTLE_PROP_ensure" = present ] || { echo ensure=absent && exit; }
  fail "docker is missing: install the package docker.io, or Docker's own docker-ce"
fi

compose() {
  if docker compose version >/dev/null 2>&1; then
    docker compose --ansi never --project-name "$project" "$@"
  elif command -v docker-compose >/dev/null && ! head -c 2 "$(command -v docker-compose)" | grep -q '#!'; then # version 1 is a Python script
    docker-compose --ansi never --project-name "$project" "$@"
  else
    fail "Compose 2.18 or later is missing: install the package docker-compose of Debian 13, or Docker's own docker-compose-plugin"
  fi
}

enter() {
  cd "$SETTLE_PROP_directory" 2>/dev/null || fail "there is no directory $SETTLE_PROP_directory"
  [ -z "${SETTLE_PROP_files-}" ] || export COMPOSE_FILE="$SETTLE_PROP_files" COMPOSE_PATH_SEPARATOR='
'
}

list_containers() { docker ps --quiet --filter "label=com.docker.compose.project=$project" --filter label=com.docker.compose.oneoff=False "$@"; }

# A job has ended by itself with 0, and has neither a port nor a policy that would restart it.
report_stopped() {
  xargs docker inspect --format '{{.Name}} {{.State.Status}} {{.State.ExitCode}}:{{len .HostConfig.PortBindings}}:{{.HostConfig.RestartPolicy.Name}} {{.HostnamePath}}' |
    sort | while read -r container state end place; do
    case $state:$end in
    running:*) continue ;;
    exited:0:0: | exited:0:0:no | exited:0:0:on-failure) grep -qs '"HasBeenManuallyStopped":true' "${place%/*}/config.v2.json" || continue ;;
    esac
    echo "@drift=${container#/} is $state"
  done
}

get() {
  containers=$(list_containers --all)
  if [ -z "$containers" ]; then echo ensure=absent; else echo ensure=present; fi
  [ "$SETTLE_PROP_ensure" = present ] || return 0
  enter
  if [ -z "$containers" ]; then
    compose config --quiet
    return
  fi
  # Only the dry run also sees a tag that has moved. Without --no-start it would wait for jobs for ever.
  steps=$(compose --dry-run up --no-start --remove-orphans 2>&1) || fail "$steps"
  printf '%s\n' "$steps" | sed -nE '
    s/.*Container ([^ ]+) +Recreate *$/@drift=\1 differs from its file or image/p
    s/.*Container ([^ ]+) +Creating *$/@drift=\1 is missing/p
    s/.*Container ([^ ]+) +Removing *$/@drift=\1 has left the file/p' | sort -u
  echo "$containers" | report_stopped
}

up() {
  enter
  if [ "$SETTLE_PROP_build" = true ]; then compose up --detach --remove-orphans --build; else compose up --detach --remove-orphans; fi
}

case $1 in
get) get ;;
set) up ;;
refresh)
  # A container that has just been made needs no restart, and a finished job does not run again.
  before=$(list_containers)
  [ "$SETTLE_PROP_build" = false ] || up
  list_containers | grep -xF "$before" | xargs -r docker restart
  ;;
remove) compose down --remove-orphans ;; # by the name alone: the directory may be gone
esac

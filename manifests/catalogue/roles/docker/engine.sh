#!/bin/sh
# The guards and commands of type.yaml that protect an engine which is in use. $1 names the function to run.
set -eu

fail() {
  echo "$*" >&2
  exit 1
}

has_docker_ce() {
  dpkg-query -s docker-ce 2>/dev/null | grep -q '^Status:.* installed'
}

refuse_docker_ce() {
  fail "this host has docker-ce, but the role installs Debian's docker.io; remove docker-ce, or leave the role out"
}

# Prints the data-root of the file that the role is about to replace.
read_data_root() {
  [ -e /etc/docker/daemon.json ] || return 0
  sed -n 's/.*"data-root" *: *"\([^"]*\)".*/\1/p' /etc/docker/daemon.json
}

# Succeeds if $DECLARED is a new data-root, and the running engine has containers or volumes in the former one.
would_lose_data() {
  former=$(read_data_root 2>/dev/null) || return 1
  former=$(realpath -m "${former:-/var/lib/docker}")
  [ "$former" != "$(realpath -m "$DECLARED")" ] || return 1
  systemctl -q is-active docker || return 1
  [ -n "$(docker ps -aq)" ] || [ -n "$(docker volume ls -q)" ]
}

refuse_data_root() {
  fail "data-root would change; copy it from daemon.json to settings," \
    "or stop the containers, docker.socket and docker, and move the data first"
}

# live_restore_is true|false asks the running engine.
live_restore_is() {
  [ "$(docker info -f '{{.LiveRestoreEnabled}}')" = "$1" ]
}

runs_without_live_restore() {
  systemctl -q is-active docker || return 1
  live_restore_is false
}

turn_live_restore_on() {
  systemctl reload docker
  until live_restore_is true; do
    sleep 0.2
  done
}

"$1"

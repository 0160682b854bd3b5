# shellcheck shell=sh disable=SC2154
# Whether the containers stay up. A container in a crash loop mostly runs when it is looked at.

# list_steady prints the names of the containers that have run for ten seconds, by the clock of the engine.
list_steady() {
  docker ps --filter "label=$label.project=$project" --format '{{.Names}} {{.Status}}' |
    awk '$2 == "Up" && !/ Up (Less than a|[0-9]) second/ { print "/" $1 }'
}

# list_unsteady prints "CONTAINER STATUS EXIT_CODE RESTARTS" for each container that is neither steady nor a finished job.
list_unsteady() {
  steady=$(list_steady)
  echo "$1" | describe | while read -r container service state end restarts place; do
    if [ "${state%:*}" = running ] && echo "$steady" | grep -qxF "$container"; then continue; fi
    if is_job "$state" "$end" "$place"; then continue; fi
    if (enter && is_active "$service"); then echo "${container#/} ${state%:*} ${end%%:*} $restarts"; fi
  done
}

report_health() {
  containers=$(list_containers --all)
  [ -n "$containers" ] || echo '@failed=it has no container'
  list_unsteady "$containers" | while read -r container status code restarts; do
    case $status:$restarts in
    running:0) echo "@young=$container has just started" ;;
    running:* | restarting:*) echo "@down=$container ends by itself and is restarted (RestartCount $restarts)" ;;
    exited:*) echo "@failed=$container has exited with $code" ;;
    created:*) echo "@failed=$container has not started" ;;
    *) echo "@down=$container is $status" ;;
    esac
  done
}

# restart_ended is for an undo. A refresh passes over a container that the undone change has ended, and
# Docker may wait a minute before it restarts one.
restart_ended() {
  [ -n "${SETTLE_UNDOING-}" ] || return 0
  list_unsteady "$(list_containers --all)" | while read -r container status _; do
    case $status in exited | restarting) was_stopped_by_hand "$container" || echo "$container" ;; esac
  done | xargs -r docker restart
}

was_stopped_by_hand() {
  place=$(docker inspect --format '{{.HostnamePath}}' "$1" </dev/null)
  grep -qs '"HasBeenManuallyStopped":true' "${place%/*}/config.v2.json"
}

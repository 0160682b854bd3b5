# shellcheck shell=sh disable=SC2154
# The state and the health of the project's containers.

# Compose leaves the containers of a profile that is off as they are.
is_active() { compose config --services | grep -qxF "$1"; }

# describe prints a line for each container whose id it reads.
describe() {
  xargs -r docker inspect --format '{{.Name}} {{index .Config.Labels "com.docker.compose.service"}}
    {{- ""}} {{.State.Status}}:{{with index .State "Health"}}{{.Status}}{{end}}
    {{- ""}} {{.State.ExitCode}}:{{len .HostConfig.PortBindings}}:{{.HostConfig.RestartPolicy.Name}}
    {{- ""}} {{.RestartCount}} {{.HostnamePath}}' | sort
}

# is_job STATE END PLACE: a job has ended by itself with 0, and has neither a port nor a policy that would restart it.
is_job() {
  case $1:$2 in
  exited:*:0:0: | exited:*:0:0:no | exited:*:0:0:on-failure) ! grep -qs '"HasBeenManuallyStopped":true' "${3%/*}/config.v2.json" ;;
  *) return 1 ;;
  esac
}

report_states() {
  echo "$1" | describe | while read -r container service state end _ place; do
    if is_job "$state" "$end" "$place"; then continue; fi
    case ${SETTLE_PROP_wait-false}:$state:$end in
    true:running:starting:* | true:running:unhealthy:*) state=${state#*:} ;;
    false:running:unhealthy:*) echo "@note=${container#/} is unhealthy; with wait: true, settle restarts it" && continue ;;
    *:running:*) continue ;;
    *:restarting:*) [ -z "${SETTLE_WATCHED-}" ] || continue ;; # it may wait for its database
    esac
    if is_active "$service"; then printf '%s\n' "@drift=${container#/} is ${state%:*}" '@lasting=it revives a container'; fi
  done
}

# revive does what up does not: Compose fails on a paused container, and leaves an unhealthy one.
revive() {
  list_containers | describe | while read -r container service state _; do
    case ${SETTLE_PROP_wait-false}:$state in
    *:paused:*) verb=unpause ;;
    true:running:unhealthy) verb=restart ;;
    *) continue ;;
    esac
    if is_active "$service"; then docker "$verb" "${container#/}"; fi
  done
}

count_restarts() { list_containers --all | xargs -r docker inspect --format '{{.RestartCount}}' | awk '{ sum += $1 } END { print sum + 0 }'; }

# Each health check ends by itself, unless its container starts again and again.
# up --wait would take a finished job for a failure.
await_health() {
  [ "${SETTLE_PROP_wait-}" = true ] || return 0
  most=$(($(count_restarts) + 3))
  while [ -n "$(list_containers --filter status=running --filter health=starting)" ]; do
    [ "$(count_restarts)" -le "$most" ] || fail "a container of $project ends before it is healthy: see docker compose -p $project logs"
    sleep 0.5
  done
  list_containers --filter health=unhealthy | describe | while read -r container service _; do
    if is_active "$service"; then fail "${container#/} is unhealthy: docker inspect ${container#/} shows the output of its check"; fi
  done
}

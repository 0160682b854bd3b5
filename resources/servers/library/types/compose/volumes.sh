# shellcheck shell=sh disable=SC2154
# Keeps a project with its data. The name of the project is part of the name of each volume.

list_volumes() { docker volume ls --quiet --filter "label=$label.project=$1"; }

list_projects() { docker ps --all --format "{{.Label \"$label.project\"}}" --filter "label=$label.$1"; }

# list_other_names prints the names under which this project may have run.
list_other_names() {
  if [ -n "$inline" ]; then
    compose config --hash '*' | while read -r _ hash; do list_projects "config-hash=$hash"; done
    return
  fi
  list_projects "project.working_dir=$PWD"
  list_projects "project.working_dir=$(pwd -P)"
  $program config 2>/dev/null | sed -n 's/^name: "\{0,1\}\([^"]*\).*/\1/p' # it may be down
}

has_mounts() {
  docker ps --all --quiet --filter "label=$label.project=$1" | xargs -r docker inspect --format '{{range .Mounts}}{{.Type}} {{end}}' | grep -q volume
}

# has_all_services PROJECT: one equal service, such as a cache, is too common for a refusal.
has_all_services() {
  compose config --hash '*' | while read -r _ hash; do list_projects "config-hash=$hash" | grep -qxF "$1" || exit; done
}

# report_other_projects is for a project that does not exist yet.
report_other_projects() {
  [ "${SETTLE_PROP_separate-}" != true ] && [ -z "$(list_volumes "$project")" ] || return 0
  list_other_names | sort -u | grep -vxF "$project" | while read -r other; do
    advice="name the resource $other to go on with that project, or set separate: true"
    if [ -n "$(list_volumes "$other")" ] || has_mounts "$other"; then
      verdict=refuse
      [ -z "$inline" ] || has_all_services "$other" || verdict=note
      echo "@$verdict=this starts on empty volumes, while the project $other has the data of the same services: $advice"
    elif [ -z "$inline" ] && [ -n "$(list_projects "project=$other")" ]; then
      echo "@note=the project $other has containers of the same directory: $advice"
    fi
  done
}

# Nothing leads to a volume without a name once its container has gone.
note_unnamed_volumes() {
  list_containers --all | xargs -r docker inspect --format '{{range .Mounts}}{{if eq .Type "volume"}}{{.Name}} {{$.Name}} {{.Destination}}{{println}}{{end}}{{end}}' |
    sed -nE 's|^([0-9a-f]{64}) /([^ ]+) (.*)|@note=the data of \3 in \2 stays in the volume \1|p'
}

# note_left_volumes prints those of such notes whose volume no container has any more, as after the rename of a service.
note_left_volumes() {
  printf '%s\n' "$1" | while read -r note; do
    [ -z "$note" ] || [ -n "$(docker ps --all --quiet --filter "volume=${note##* }")" ] || printf '%s\n' "$note"
  done
}

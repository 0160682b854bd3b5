# For the verb get_many.
# shellcheck shell=sh

# answer NUMBER COMMAND… prints the answer for one resource. After a failure, settle calls get for it.
answer() {
  echo "@resource=$1"
  shift
  set +e # in a condition, the subshell would go on after an error
  (set -e; "$@")
  status=$?
  set -e
  [ $status = 0 ] || printf '\n@refuse=\n'
}

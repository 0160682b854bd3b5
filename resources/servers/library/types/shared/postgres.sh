# The connection of the PostgreSQL types.
# shellcheck shell=sh disable=SC2154 # settle sets SETTLE_PROP_*
fail() { printf '%s\n' "$*" >&2 && exit 1; }
cd "${0%/*}" || exit # psql includes files from here

# choose_server sets psql for the port of the resource. Debian's psql is a wrapper that takes longer than the query.
# It is needed only to find another port.
choose_server() {
  psql=psql port=${SETTLE_PROP_port-}
  if [ -S "/var/run/postgresql/.s.PGSQL.${port:-5432}" ]; then
    for newest in /usr/lib/postgresql/[1-9][0-9]/bin/psql; do [ ! -x "$newest" ] || psql=$newest; done
  fi
  command -v "$psql" >/dev/null || fail 'psql is not installed: install the package postgresql'
  if [ -n "$port" ]; then export PGPORT="$port"; else unset PGPORT; fi
}
choose_server
export PGDATABASE=postgres PGCLIENTENCODING=UTF8
# The owner of a database must not decide which functions a superuser calls in it.
export PGOPTIONS='-c search_path=pg_catalog -c client_min_messages=error'

# run_psql runs its standard input. Values are variables, which psql quotes. It fails with the server's first line.
run_psql() {
  { error=$("$psql" -XqAtw -v ON_ERROR_STOP=1 -v VERBOSITY=terse -v name="$SETTLE_PROP_name" -v ensure="$SETTLE_PROP_ensure" \
    "$@" -f - 2>&1 >&3); } 3>&1 || fail "$(printf '%s\n' "$error" | sed 's/^psql:[^ ]* //; q')"
}

# enqueue NUMBER VARIABLE=VALUE… has ask_many run get.sql for a resource, with these variables of psql.
# It leaves out a resource that is absent, or on another server than the first one.
enqueue() {
  [ -n "$script" ] || choose_server
  [ "$SETTLE_PROP_ensure:${SETTLE_PROP_port-}" = "present:$port" ] || return 0
  number=$1
  shift
  for pair in name="$SETTLE_PROP_name" "$@"; do
    variable=${pair%%=*}_$number
    eval "$variable=\${pair#*=}"
    arguments="$arguments -v $variable=\"\$$variable\""
    script="$script \\set ${pair%%=*} :$variable"
  done
  script="$script \\echo @resource=$number \\i get.sql
"
}

# ask_many sets answers to the output of one session for the resources that the function each enqueues.
# Only get.sql runs, so each has to leave out a resource for which the function get tests more.
# shellcheck disable=SC2034 # the caller prints them
ask_many() {
  script='' arguments='' answers=''
  eval "$SETTLE_EACH"
  SETTLE_PROP_name='' SETTLE_PROP_ensure=present
  [ -z "$script" ] || answers=$(printf %s "$script" | eval "run_psql $arguments")
}

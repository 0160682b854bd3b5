#!/bin/sh
# shellcheck disable=SC2154,SC2034,SC1090 # settle sets SETTLE_PROP_*, and the parts share the variables
set -eu
[ "$1" != list ] || exec sh "${0%/*}/list.sh"
parts='owner.sh record.sh'
if [ "$0" != sh ]; then
  for part in $parts; do . "${0%/*}/$part"; done
  exec 3<"${0%/*}/ask.py" # the user cannot enter the program's folder
fi

path=$SETTLE_PROP_virtualenv python=${SETTLE_PROP_python-python3} system=${SETTLE_PROP_system-false} upgrade=${SETTLE_PROP_upgrade-false}
packages=${SETTLE_PROP_packages-} requirements=${SETTLE_PROP_requirements-} options=${SETTLE_PROP_options-}
record=$path/settle-installed.txt interpreter=$path/bin/python
[ "$system" != true ] || interpreter=$python record=${HOME:-/root}/.cache/settle/pip-$(printf %s "$path $python" | cksum | tr ' ' -)
umask 022 # here, because root creates the directory of a user
[ -z "${SETTLE_PROP_index_url-}" ] || export PIP_INDEX_URL="$SETTLE_PROP_index_url"

# pip reads the pip.conf of an environment, so that file may be there first.
is_empty() { [ ! -e "$path" ] || case $(ls -A "$path") in '' | pip.conf) ;; *) false ;; esac }

# ask QUESTION runs ask.py. It fails with a Python older than 3.8, and with a pip whose parser it does not know.
ask() { "$interpreter" -B /dev/fd/3 "$1" 2>/dev/null; }
compare() { answer=$({ [ ! -r "$record" ] || cat "$record"; } | ask compare); }
has_pip() { "$interpreter" -B -c 'import pip' 2>/dev/null; }

# pip_install ARGUMENT… reads requirements from its input, because a URL may have a password.
pip_install() {
  while IFS= read -r option; do [ -z "$option" ] || set -- "$@" "$option"; done <<EOF
$options
EOF
  "$interpreter" -m pip install -q --no-input --disable-pip-version-check "$@" -r /dev/stdin
}
install_declared() { printf '%s\n' "$packages" | pip_install "$@" ${requirements:+-r "$requirements"}; }
try_upgrade() { (export PYTHONDONTWRITEBYTECODE=1 && install_declared --upgrade --dry-run --no-cache-dir "$@"); }

# quietly COMMAND… prints the output of a command without passwords.
quietly() {
  status=0
  output=$("$@" 2>&1) || status=$?
  [ -z "$output" ] || show "$output" >&2
  return $status
}

check_python() {
  case $python in /*) object="path $python" ;; *) object="program $python" ;; esac
  command -v "$python" >/dev/null || refuse "$python is not installed: install its package, or correct python" "$object"
  if [ "$system" = true ]; then
    has_pip || refuse "$python has no pip: install the package python3-pip" 'program pip3'
  else
    "$python" -B -c 'import ensurepip' 2>/dev/null || refuse "$python cannot make an environment: install the package ${python##*/}-venv" 'module ensurepip'
  fi
}

# has_other_python tells whether the environment has to get another interpreter. The default accepts any in an environment made by hand.
has_other_python() {
  if [ -e "$record" ]; then ! grep -qxF -- "python=$python" "$record"; else [ "$python" != python3 ]; fi || return 1
  set -- -c 'import os, sys; print(os.path.realpath(sys.base_prefix), sys.version)'
  [ "$("$python" "$@" 2>/dev/null)" != "$("$interpreter" "$@" 2>&1)" ]
}

# check_answer refuses what pip would refuse.
check_answer() {
  error=$(pick error "$answer")
  [ -z "$error" ] || refuse "$error" "${requirements:+path $requirements}"
  [ -z "$(pick managed "$answer")" ] || [ -z "$1" ] ||
    refuse "the system's package manager owns the packages of $python (externally managed): use its package, such as python3-NAME, or a virtual environment; options: [--break-system-packages] overrides that, and can break the system's programs"
}

check_requirements() {
  [ -z "$requirements" ] || [ -r "$requirements" ] || refuse "cannot read $requirements" "path $requirements"
  [ -z "$requirements" ] || cd "${requirements%/*}/"
}

get() {
  if [ "$system" != true ] && [ ! -e "$path/pyvenv.cfg" ]; then
    report absent
    check_requirements
    check_python
    is_empty || refuse "$path is neither empty nor a virtual environment"
    [ -z "$requirements" ] || printf '@drift=requirements %s\n' "$requirements"
    return
  fi
  report present
  echo @same=packages
  echo '@lasting=it changes the packages of Python'
  verdict=''
  if [ "$system" != true ] && [ "$upgrade" != true ]; then
    first=''
    [ ! -r "$record" ] || read -r first <"$record" || true
    case $first in
    format=*) ! is_current || verdict=same ;;
    python=*) verdict=$(compare_with_0_3) ;;
    esac
    if [ "$verdict" = same ]; then echo @same=python && return; fi
  fi
  check_requirements
  if [ "$system" = true ]; then
    check_python
  elif has_other_python; then
    check_python
    grep -s ^python= "$record" || echo @differs=python
    return
  fi
  echo @same=python
  check_packages
}

check_packages() {
  has_pip || { check_python && echo '@drift=its interpreter does not start, or has no pip' && return; }
  if ! compare; then
    [ -n "$verdict" ] || is_current || echo '@drift=pip has not seen these requirements and packages yet'
    return
  fi
  due=$(pick due "$answer")
  check_answer "$due"
  if [ -z "$due${SETTLE_SECOND_LOOK-}" ] && { [ "$upgrade" = true ] || { [ -z "$verdict" ] && [ -n "$(pick upgrades "$answer")" ] && ! is_current; }; }; then
    if report=$(try_upgrade --report - 2>/dev/null); then
      due=$(pick due "$(printf %s "$report" | ask upgrades)")
    elif [ "$upgrade" = true ]; then
      fail "look for upgrades, which needs pip 22.2: $(try_upgrade 2>&1 | tail -n 1)"
    else
      due='options ask for an upgrade'
    fi
    check_answer "$due"
  fi
  [ -z "$due" ] || show "@drift=$(printf '%s\n' "$due" | awk '!seen[$0]++' | name_some)"
}

# make_environment gives the directory its interpreter. The former interpreter comes back if the installation fails.
make_environment() {
  check_python
  if [ -e "$path/pyvenv.cfg" ] && [ -d "$path/bin" ]; then
    saved=$(mktemp -d)
    cp -a "$path/bin" "$path/pyvenv.cfg" "$saved"
    trap '[ $? = 0 ] || { rm -rf "$path/bin" && cp -a "$saved/bin" "$saved/pyvenv.cfg" "$path"; }; rm -rf "$saved"' EXIT
  fi
  rm -f "$path"/bin/python*
  "$python" -m venv "$path"
}

reinstall() { printf '%s\n' "$(pick index "$answer")" "$1" | pip_install --force-reinstall --no-deps; }

install() {
  check_requirements
  answer=''
  if [ "$system" != true ] && { ! has_pip || has_other_python; }; then make_environment; else compare || true; fi
  stale=$(pick force "$answer")
  set --
  [ "$upgrade" != true ] || set -- --upgrade
  [ -z "$requirements$packages" ] || quietly install_declared "$@"
  if [ -n "$stale" ]; then # pip has skipped those whose version is the same
    compare
    stale=$(pick force "$answer" | grep -xF -- "$stale") || true
    [ -z "$stale" ] || quietly reinstall "$stale"
  fi
  answer=$(ask compare) || answer=$(label watch "$requirements")
  [ "$system" != true ] || mkdir -p "${record%/*}"
  write_record "$answer"
}

# removes_packages tells whether ensure: absent means the declared packages, and not the environment.
removes_packages() { [ "$system" = true ] || [ -n "$packages$requirements" ]; }

get_absent() {
  echo '@lasting=it removes packages of Python'
  if [ "$system" = true ]; then has_pip; else [ -e "$path/pyvenv.cfg" ]; fi || { report absent && return; }
  if removes_packages; then
    check_requirements
    answer=$(ask present) || refuse "cannot ask pip for the packages of $interpreter: it needs Python 3.8 and pip 20.1"
    present=$(pick present "$answer")
    if [ -n "$present" ]; then report present; else report absent; fi
    check_answer "$present"
    return
  fi
  report present
  if answer=$(ask strangers); then
    label @loses "$(pick stranger "$answer")"
  else # without pip, any file outside of the packages may be the user's
    label @loses "$(find "$path/bin" "$path/include" "$path/lib" "$path/share" -name site-packages -prune -o -type f -print 2>/dev/null)"
  fi
  grep -qs '^# Created by v' "$path/.gitignore" || label @loses "$path/.gitignore"
}

remove() {
  if removes_packages; then
    check_requirements
    set -- --yes
    case $options in *--break-system-packages*) set -- "$@" --break-system-packages ;; esac
    # shellcheck disable=SC2046 # a list of names
    "$interpreter" -m pip uninstall -q --disable-pip-version-check "$@" $(pick present "$(ask present)")
    return
  fi
  (cd "$path" && rm -rf bin include lib lib64 share .gitignore "$record" pyvenv.cfg)
  rmdir "$path" 2>/dev/null || true
}

main() {
  case $verb:$SETTLE_PROP_ensure in
  get:present) get ;;
  get:absent) get_absent ;;
  remove:*) remove ;;
  *) install ;;
  esac
}
start "$1" "$path/pyvenv.cfg"

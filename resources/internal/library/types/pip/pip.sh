#!/bin/sh
# Asking pip takes half a second. So set notes in the environment what was asked for and what was
# then installed, and get compares that note with the declaration and with the installed packages.
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*
set -eu
venv=$SETTLE_PROP_virtualenv user=${SETTLE_PROP_user-} requirements=${SETTLE_PROP_requirements-} python=${SETTLE_PROP_python-python3}
note=$venv/settle-installed.txt

fail() { printf '%s\n' "$*" >&2 && exit 1; }
is_empty() { [ ! -e "$venv" ] || [ -z "$(ls -A "$venv")" ]; }
hide_passwords() { sed 's,://[^/ ]*@,://***@,g'; }

# as_user USER VERB runs this script again: root must not run what a user may write.
as_user() {
  IFS=: read -r login _ uid gid _ home _ <<EOF
$(getent passwd "$1" || echo "$1::$1:$1::/:")
EOF
  SETTLE_PROP_user='' HOME=$home USER=$login LOGNAME=$login setpriv --reuid "$uid" --regid "$gid" --init-groups sh -s "$2" <"$0"
}

# as_root does what the user cannot: it creates, hands over and removes the directory.
as_root() {
  if [ "$SETTLE_PROP_ensure" = present ]; then
    wanted=$(id -u -- "$user" 2>/dev/null) || fail "the user $user does not exist"
  fi
  owner=${wanted:-0}
  [ ! -e "$venv/pyvenv.cfg" ] || owner=$(stat -c %u "$venv/pyvenv.cfg")
  case $1 in
  get)
    if [ "$owner" = "${wanted-}" ]; then echo @same=user; else printf 'user=%s\n' "$(id -nu "$owner" 2>/dev/null || echo "$owner")"; fi
    as_user "$owner" get
    ;;
  set | refresh)
    [ -e "$venv" ] || { as_user "$wanted" parents 2>/dev/null || mkdir -p "$venv"; }
    if is_empty; then chown -h "$wanted:$(id -g -- "$user")" "$venv"; fi
    [ "$owner" = "$wanted" ] || chown -hR --from="$owner" "$wanted:$(id -g -- "$user")" "$venv"
    as_user "$wanted" set
    ;;
  remove) as_user "$owner" remove && { rmdir "$venv" 2>/dev/null || true; } ;;
  esac
}

# list_requirements prints the lines of the requirements file, and of the files that it includes.
list_requirements() {
  [ -z "$requirements" ] || awk '
    function read(file, line, dir, found) {
      if (seen[file]++) return
      dir = file; sub(/[^\/]*$/, "", dir)
      while ((found = getline line <file) > 0) {
        sub(/(^|[ \t])#.*|\r$/, "", line); gsub(/^[ \t]+|[ \t\\]+$/, "", line)
        if (line != "") print "requirement=" line
        if (line !~ /:\/\// && sub(/^(-[rc]|--requirement|--constraint)[ =]*/, "", line)) read(line ~ /^\// ? line : dir line)
      }
      if (found < 0) { print "cannot read " file >"/dev/stderr"; exit 1 }
    }
    BEGIN { read(ENVIRON["SETTLE_PROP_requirements"]) }'
}

# list_installed prints the packages of the interpreter that the environment has now.
list_installed() {
  version=$(readlink -f "$venv/bin/python") || return 0
  case ${version##*/} in python3.*) version=${version##*/} ;; *) version='*' ;; esac
  # shellcheck disable=SC2231 # the version may be a pattern
  for info in "$venv"/lib/$version/site-packages/*.dist-info; do
    info=${info##*/}
    [ "$info" = '*.dist-info' ] || printf 'installed=%s\n' "${info%.dist-info}"
  done
}

get() {
  [ "$SETTLE_PROP_ensure" = absent ] || required=$(list_requirements)
  if [ ! -e "$venv/pyvenv.cfg" ]; then
    echo ensure=absent
    [ "$SETTLE_PROP_ensure" = present ] || return 0
    command -v "$python" >/dev/null || fail "$python is not installed: install the packages python3 and python3-venv"
    is_empty || printf '@refuse=%s is neither empty nor a virtual environment\n' "$venv"
    [ -z "$requirements" ] || printf '@drift=requirements %s\n' "$requirements"
    return
  fi
  echo ensure=present
  [ "$SETTLE_PROP_ensure" = present ] || return 0
  [ -e "$note" ] || { printf '@same=%s\n' packages python && echo '@drift=settle has not installed its packages yet' && return; }
  { printf '%s\n' "$required" && list_installed && list_packages; } | hide_passwords | awk '
    function list(texts, n, i, s) { for (i = 1; i <= n && i < 6; i++) s = s (i > 1 ? ", " : "") texts[i]; return n ? s (n > 5 ? " and more" : "") : "none" }
    { kind = $0; sub(/=.*/, "", kind); text = substr($0, length(kind) + 2) }
    FILENAME != "-" { noted[$0]; before[++n] = $0; if (kind == "python" || kind == "packages") print; next }
    { now[$0] }
    kind == "installed" { name = text; sub(/-.*/, "", name); installed[name] = text }
    kind == "packages" && !($0 in noted) { differs = 1 }
    kind == "requirement" && !($0 in noted) { added[++a] = text }
    END {
      print differs ? "packages=" : "@same=packages"
      for (i = 1; i <= n; i++) {
        text = name = before[i]; sub(/^[^=]*=/, "", text); sub(/^[^=]*=/, "", name); sub(/-.*/, "", name)
        if (before[i] in now) continue
        if (before[i] ~ /^requirement=/) removed[++r] = text
        if (before[i] ~ /^installed=/) print "@drift=" (name in installed ? installed[name] : "none") " → " text
      }
      if (a + r) print "@drift=requirements " list(removed, r) " → " list(added, a)
    }' "$note" -
}

list_packages() { [ -z "${SETTLE_PROP_packages-}" ] || printf '%s\n' "$SETTLE_PROP_packages" | sed 's/^/packages=/'; }

install() {
  if [ -e "$note" ] && ! grep -qxF -- "python=$python" "$note"; then rm -f "$venv"/bin/python*; fi
  if ! "$venv/bin/python" -c 'import pip' 2>/dev/null; then
    "$python" -c 'import ensurepip' 2>/dev/null || fail "$python cannot make an environment: install the package python3-venv"
    rm -f "$venv"/bin/python*
    "$python" -m venv "$venv"
  fi
  required=$(list_requirements)
  set --
  while IFS= read -r option; do [ -z "$option" ] || set -- "$@" "$option"; done <<EOF
${SETTLE_PROP_options-}
EOF
  [ -z "${SETTLE_PROP_index_url-}" ] || export PIP_INDEX_URL="$SETTLE_PROP_index_url"
  [ -z "$requirements" ] || { set -- "$@" -r "$requirements" && cd "${requirements%/*}/"; }
  # The packages go through a pipe, because a URL may have a password.
  if [ -n "$required${SETTLE_PROP_packages-}" ]; then
    printf '%s\n' "${SETTLE_PROP_packages-}" | "$venv/bin/python" -m pip install -q --no-input --disable-pip-version-check "$@" -r /dev/stdin
  fi
  { printf '%s\n' "python=$python" "$required" && list_packages && list_installed; } | hide_passwords >"$note.new"
  mv -f "$note.new" "$note"
}

main() {
  if [ -n "$user" ]; then as_root "$1"; return; fi
  case $1 in
  get) get ;;
  set | refresh) install ;;
  parents) mkdir -p "$venv" ;;
  remove) (cd "$venv" && rm -rf bin include lib lib64 share .gitignore "$note" pyvenv.cfg) && { rmdir "$venv" 2>/dev/null || true; } ;;
  esac
}
main "$1" </dev/null

#!/bin/bash
# Runs one command with the user, directory, variables and sandbox of an application. It reads them from the
# application's unit and running version, so one copy serves all applications of the host.
# With --releases, it lists the builds that the type app_version keeps.
set -euo pipefail

USAGE='usage: settle-app APPLICATION COMMAND [ARGUMENT...]
       settle-app APPLICATION --releases'
# These settings describe the service's own process, and do not suit another command.
SERVICE_ONLY='^(Exec(Start|Stop|Reload|Condition)|Type|Restart|Standard|Syslog|Watchdog|Notify|PIDFile|RemainAfterExit|RuntimeMaxSec|SuccessExitStatus)'
# These settings can contain a secret, so they must not be on a command line.
SECRET='^(Environment|SetCredential|SetCredentialEncrypted)='
# sh stays as the parent, because systemd reports success for a process that INT, TERM or PIPE has ended.
# shellcheck disable=SC2016
WRAPPER='cd "$1" || exit; shift; trap : INT QUIT; (exec "$@"); exit $?'

fail() {
  echo "settle-app: $2" >&2
  exit "$1"
}

# Prints the settings under [Service] of the unit and its drop-ins, one on each line. A missing unit has none.
list_settings() {
  { systemctl cat "app-$name.service" 2>/dev/null || true; } | awk -v skipped="$SERVICE_ONLY" '
    { sub(/^[ \t]+/, "") }
    /^[#;]/ { next }
    sub(/\\$/, " ") { start = start $0; next }
    { $0 = start $0; start = ""; sub(/[ \t]+$/, "") }
    /^\[/ { section = $0; next }
    section == "[Service]" && sub(/[ \t]*=[ \t]*/, "=") && $0 !~ skipped { print }'
}

# An application without command has no unit, and therefore no sandbox. Its user owns the data directory.
list_settings_without_unit() {
  echo "User=$(stat -c %U "/var/lib/app-$name")"
  echo "Environment=HOME=/var/lib/app-$name"
  echo "EnvironmentFile=$version/environment"
}

# Prints the directory in which the program starts. Without code, the unit's WorkingDirectory has already set it.
find_directory() {
  if [[ $settings != *"EnvironmentFile=$version/environment"* ]]; then
    echo .
    return
  fi
  [[ -e $version ]] || fail 69 "$name has no running version; run settle apply"
  echo "$(readlink "$version/code")/$(python3 -Ic 'import json, sys; print(json.load(sys.stdin)["settings"]["cwd"])' <"$version/settings.json")"
}

# Prints the commit or checksum of a build, and its source. A build of settle 0.8 may have only the 12 digits in its name.
read_release() {
  cat "$1/release" 2>/dev/null && return
  local short=${1##*/} full
  short=${short%-*}
  full=$(grep -ohsE "${short}[0-9a-f]{28,}" "$version/settings.json" "$1/code/.git/HEAD" | head -n 1) || true
  ((${#full} != 64)) || full=sha256:$full
  echo "${full:-$short} unknown"
}

read_status() {
  if [[ $1/code -ef $version/code ]]; then
    echo running
  elif [[ ! -e $1/used ]]; then
    echo unused
  elif [[ $(stat -c %Y "$1/used") == 0 ]]; then
    echo undone
  else
    echo kept
  fi
}

# Prints a line for each build, the newest first.
list_releases() {
  local stamps=("/opt/settle-app/$name"/commits/*/built) stamp
  [[ -e ${stamps[0]} ]] || fail 69 "this host has no build of $name; only an application with code has releases"
  stat -c '%.Y %n' "${stamps[@]}" | sort -rn | while read -r _ stamp; do
    printf '%-7s %s %s\n' "$(read_status "${stamp%/*}")" "$(date -ur "$stamp" +%FT%TZ)" "$(read_release "${stamp%/*}")"
  done
}

if [[ ${1-} == -h || ${1-} == --help ]]; then
  echo "$USAGE"
  exit
fi
[[ $# -ge 2 && $1 =~ ^[a-z][a-z0-9_-]*$ ]] || fail 64 "$USAGE"
((EUID == 0)) || fail 77 "only root can read the variables of an application; use sudo"
name=$1
version=/opt/settle-app/$name/version
shift
if [[ $1 == --releases ]]; then
  (($# == 1)) || fail 64 "$USAGE"
  list_releases
  exit
fi

settings=$(list_settings)
if [[ -z $settings ]]; then
  [[ -e $version ]] || fail 69 "this host has no application $name"
  settings=$(list_settings_without_unit)
fi
directory=$(find_directory)
[[ -S /run/dbus/system_bus_socket ]] || fail 69 "systemd-run needs D-Bus; install the package dbus, and start it"

unit=settle-app-$name-$$.service
drop_in=/run/systemd/system/$unit.d
# Without a terminal of its own, the command would outlive an interrupted settle-app.
trap 'systemctl stop "$unit" 2>/dev/null || true; rm -rf "$drop_in"' EXIT
install -d -m 700 "$drop_in"
echo '[Service]' >"$drop_in/secret.conf"

options=()
while IFS= read -r setting; do
  if [[ $setting =~ $SECRET ]]; then
    echo "$setting" >>"$drop_in/secret.conf"
  else
    options+=("--property=${setting//%%/%}")
  fi
done <<<"$settings"
options+=(--property=IgnoreSIGPIPE=no --property=RuntimeDirectoryPreserve=yes)
words=(/bin/sh -c "$WRAPPER" settle-app "$directory" "$@")

# With both --pty and --pipe, systemd-run uses a terminal only if all three streams are one. systemd expands $ in the words, but not %.
systemd-run --quiet --wait --collect --pty --pipe --service-type=exec --unit="$unit" --description="A command in the application $name" \
  "${options[@]}" -- "${words[@]//\$/\$\$}"

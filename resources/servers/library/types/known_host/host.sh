#!/bin/sh
# shellcheck disable=SC2154 # settle sets SETTLE_PROP_*, and key-file.sh the rest
set -euf
# shellcheck source=/dev/null
. "${0%/*}/key-file.sh"

# find_hashes has ssh-keygen list the hashed lines of the host, and hash its name for new lines.
find_hashes() {
  { printf '%s\n' "${SETTLE_PROP_lines-}" "${SETTLE_AHEAD-}" | sed 's/^[^\t]*\t[-+]//' && cat "$scratch/old"; } |
    grep -aF '|1|' >"$scratch/all" || [ "${SETTLE_PROP_hash-}" = true ] || return 0
  if ! command -v ssh-keygen >/dev/null; then
    echo '@waits=program ssh-keygen'
    refuse 'hashed names need ssh-keygen: install the package openssh-client (Debian) or openssh (Fedora)'
  fi
  host=$(printf %s "$SETTLE_PROP_host" | tr '[:upper:]' '[:lower:]')
  ssh-keygen -F "$host" -f "$scratch/all" >"$scratch/hashed" 2>/dev/null || [ $? = 1 ]
  [ "${SETTLE_PROP_hash-}" = true ] || return 0
  # ssh-keygen hashes only a line with a key, so the name gets one of zeros.
  printf '%s ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA\n' "$host" >"$scratch/name"
  ssh-keygen -H -f "$scratch/name" >/dev/null 2>&1
  read -r NEW_HASH _ <"$scratch/name"
  export NEW_HASH
}

edit_keys "$1" known_hosts find_hashes

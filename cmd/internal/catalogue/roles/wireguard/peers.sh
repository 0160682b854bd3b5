#!/bin/sh
# Fails when the interface $1 has no route, or a peer does not answer. With PersistentKeepalive, a tunnel has a handshake every two minutes.
set -eu
handshakes=$(wg show "$1" latest-handshakes 2>/dev/null) || exit 0 # the check of the interface tells of that
[ -n "$(ip -4 route show dev "$1")" ] || { echo "no route leads into the tunnels; run systemctl restart wireguard-$1" && exit 1; }
silent=$(echo "$handshakes" | awk -v now="$(date +%s)" '
  FILENAME == "-" { if (NF && now - $2 > 300) is_silent[$1] = 1; next }
  $1 == "#" { name = $2 }
  $1 == "PublicKey" && $3 in is_silent { print name }' - "/etc/wireguard/mesh/$1.peers" | xargs)
[ -z "$silent" ] || ! echo "no answer through the tunnel from $silent; see wg show $1"

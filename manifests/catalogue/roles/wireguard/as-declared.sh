#!/bin/sh
# as-declared.sh INTERFACE succeeds if the running interface has the key and the peers of the role's files.
# Each run of settle starts this script, so it avoids the start-up time of Python.
set -eu
interface=$1

declared=$(awk '$1 == "PublicKey" { key = $3 } $1 == "AllowedIPs" { print key "\t" $3 }' "/etc/wireguard/mesh/$interface.peers")
running=$(wg show "$interface" allowed-ips) || exit 1
[ "$(echo "$declared" | sort)" = "$(echo "$running" | sort)" ]
[ "$(wg show "$interface" public-key)" = "$(wg pubkey </etc/wireguard/mesh.key)" ]

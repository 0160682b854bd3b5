#!/bin/sh
# The alert network: fails when containers have lost their way to other machines.
set -eu

fail() {
  echo "$*"
  exit 1
}

# has_docker_rules TABLE CHAIN
has_docker_rules() {
  /usr/sbin/iptables -w -t "$1" -S "$2" | grep -q DOCKER
}

if ! grep -qx 1 /proc/sys/net/ipv4/ip_forward; then
  fail "containers cannot reach other machines, because net.ipv4.ip_forward is 0"
fi
if ! has_docker_rules nat PREROUTING || ! has_docker_rules filter FORWARD; then
  fail "the firewall has lost the rules of Docker; run systemctl restart docker"
fi

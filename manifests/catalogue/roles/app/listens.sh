#!/bin/sh
# listens.sh UNIT PORT: fails when only programs outside of the unit listen on the port.
# They would answer the check "answers" in its place.
set -eu
unit=$1
port=$2

# Prints the sockets that listen on the port, as the links in /proc/PID/fd name them.
list_sockets() {
  suffix=$(printf ':%04X$' "$port")
  listening=0A
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
    awk -v suffix="$suffix" -v state=$listening '$4 == state && $2 ~ suffix { print "socket:[" $10 "]" }'
}

# Prints /proc/PID for each process of the unit. Docker listens for a container that the program has started.
list_own_processes() {
  grep -lsE "/($unit|docker)[.]service\$" /proc/[0-9]*/cgroup | sed 's|/cgroup$||'
}

# Prints the id of the first of the given processes that has one of the sockets.
find_listener() {
  for process; do
    if find "$process/fd" -type l -printf '%l\n' 2>/dev/null | grep -qxF "$sockets"; then
      echo "${process#/proc/}"
      return
    fi
  done
}

sockets=$(list_sockets)
if [ -z "$sockets" ]; then
  exit 0 # the check "answers" reports that
fi

# shellcheck disable=SC2046 # one argument for each process
own=$(find_listener $(list_own_processes))
if [ -n "$own" ]; then
  exit 0
fi

other=$(find_listener /proc/[0-9]*)
if [ -n "$other" ]; then
  echo "another program than $unit has the port $port: $(cat "/proc/$other/comm") (process $other)"
else
  echo "another program than $unit has the port $port; see ss -ltnp"
fi
exit 1

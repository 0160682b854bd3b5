#!/bin/sh
# Usage: port-holder.sh PORT
# Prints the process that listens on the TCP port, such as "apache2 (pid 612)". Prints nothing if the port is free.
set -eu

ss --no-header --listening --tcp --numeric --processes "sport = :$1" |
  sed -n 's/.*("\([^"]*\)",pid=\([0-9]*\),.*/\1 (pid \2)/p' |
  head -n 1

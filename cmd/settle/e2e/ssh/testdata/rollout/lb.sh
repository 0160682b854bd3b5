#!/bin/sh
# lb.sh drain|ready HOST takes a web server out of the balancer, or puts it back. It runs on your machine.
# This one only prints the command of HAProxy. To send it, add: | ssh lb1 sudo socat - /run/haproxy/admin.sock
set -eu
case $2 in
web*) echo "set server web/$2 state $1" ;;
esac

#!/bin/sh
# Lists the zone, unless it is UTC: each upgrade of tzdata makes the link anew.
# shellcheck disable=SC2154 # settle and the shared files set them
set -eu
# shellcheck source=../shared/listing.sh
. "${0%/*}/listing.sh"

link=$(readlink /etc/localtime) || exit 0 # a copy of a zone is an ordinary file
zone=${link##*zoneinfo/} notes=''
[ -f "/usr/share/zoneinfo/$zone" ] || exit 0
emit '' "@paths=/etc/localtime$nl/etc/timezone"
is_new /etc/localtime && [ "${zone#Etc/}" != UTC ] || exit 0
[ ! -f /etc/timezone ] || [ "$(cat /etc/timezone)" = "$zone" ] || notes="/etc/timezone still has $(head -n 1 /etc/timezone), which an apply corrects"
emit "$zone" @packages=tzdata "@notes=$notes"

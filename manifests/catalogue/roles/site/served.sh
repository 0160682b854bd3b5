#!/bin/sh
# Usage: served.sh DOMAIN FILE IS_RENEWED
# Fails when nginx serves a certificate for the domain that has less than a sixth of its life left.
# FILE is the site's certificate. If IS_RENEWED is true, the role letsencrypt tells when that file is old.
set -eu
export SSL_CERT_FILE=/dev/null # openssl verifies nothing here, and loading the authorities takes most of its time

domain=$1
file=$2
is_renewed=$3

fail() {
  echo "$*"
  exit 1
}

# read_time CERTIFICATE startdate|enddate prints that time in seconds.
read_time() {
  line=$(echo "$1" | openssl x509 -noout "-$2" 2>/dev/null) || return 1
  date -d "${line#*=}" +%s
}

is_old() {
  start=$(read_time "$1" startdate) || return 1
  end=$(read_time "$1" enddate)
  now=$(date +%s)
  [ $((end - now)) -lt $(((end - start) / 6)) ]
}

# Without an answer, the check "answers" fails.
served=$(timeout 10 openssl s_client -connect 127.0.0.1:443 -servername "$domain" </dev/null 2>/dev/null) || true
if ! is_old "$served"; then
  exit 0
fi

last_day=$(date -u -d "@$(read_time "$served" enddate)" +%F)
if ! is_old "$(cat "$file")"; then
  fail "nginx serves a certificate that ends on $last_day, and not the one in $file; run systemctl reload nginx"
fi
if [ "$is_renewed" != true ]; then
  fail "nginx serves a certificate that ends on $last_day; replace $file"
fi

#!/bin/sh
# Usage: expires.sh DOMAIN
# Fails when certbot has not renewed the certificate in time, whatever the cause.
set -eu
export SSL_CERT_FILE=/dev/null # openssl verifies nothing here, and loading the authorities takes most of its time

name=$1
certificate=/etc/letsencrypt/live/$name/cert.pem

fail() {
  echo "$*"
  exit 1
}

# read_time startdate|enddate prints that time of the certificate in seconds.
read_time() {
  line=$(openssl x509 -noout "-$1" -in "$certificate" 2>/dev/null) || return 1
  date -d "${line#*=}" +%s
}

start=$(read_time startdate) || fail "$certificate is missing or damaged; restore it, or run settle apply"
end=$(read_time enddate)
now=$(date +%s)

# certbot renews when a third of the life is left. It gets half of that time, unless its last run has failed.
if systemctl --quiet is-failed certbot.service; then
  margin=$(((end - start) / 3))
else
  margin=$(((end - start) / 6))
fi

if [ $((end - now)) -lt $margin ]; then
  last_day=$(date -u -d "@$end" +%F)
  fail "the certificate of $name was not renewed, and ends on $last_day;" \
    "see journalctl -u certbot, or try certbot renew --dry-run --cert-name $name"
fi

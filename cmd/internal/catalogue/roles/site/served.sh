#!/bin/sh
# Fails when nginx serves a certificate for the domain $1 with less than a sixth of its life left. $2 is its file.
# If $3 is true, certbot renews that file, and the role letsencrypt tells when it is old.
set -eu
export SSL_CERT_FILE=/dev/null # openssl verifies nothing here, and loading the authorities takes most of its time
# is_old reads a certificate, and sets until.
is_old() {
  dates=$(echo "$1" | openssl x509 -noout -dates 2>/dev/null) || return 1
  from=$(date -d "$(echo "$dates" | sed -n s/^notBefore=//p)" +%s)
  until=$(date -d "$(echo "$dates" | sed -n s/^notAfter=//p)" +%s)
  [ $((6 * (until - $(date +%s)))) -lt $((until - from)) ]
}
# Without an answer, the check of the site fails.
served=$(timeout 10 openssl s_client -connect 127.0.0.1:443 -servername "$1" </dev/null 2>/dev/null) || :
is_old "$served" || exit 0
ends="nginx serves a certificate that ends on $(date -u -d "@$until" +%F)"
if ! is_old "$(cat "$2")"; then
  echo "$ends, and not the one in $2; run systemctl reload nginx"
elif [ "$3" = true ]; then
  exit 0
else
  echo "$ends; replace $2"
fi
exit 1

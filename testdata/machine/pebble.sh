#!/bin/sh
# pebble.sh DOMAIN...: makes pebble certbot's authority in a disposable machine with a network of its own, and points
# the domains to that machine. A second authority, on port 14001, stands in for staging, so the machine does not trust it.
set -eu
mkdir -p /etc/pebble /root/.config/letsencrypt
cd /etc/pebble
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
echo "127.0.0.1 localhost $*" >>/etc/hosts
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost \
  -keyout key.pem -out cert.pem 2>/dev/null
trust() { tee "/usr/local/share/ca-certificates/$1.crt" >>/etc/ssl/certs/ca-certificates.crt; }
trust pebble <cert.pem
for n in 0 1; do
  cat >$n.json <<JSON
{"pebble": {"listenAddress": "127.0.0.1:1400$n", "managementListenAddress": "127.0.0.1:1500$n",
  "certificate": "/etc/pebble/cert.pem", "privateKey": "/etc/pebble/key.pem", "httpPort": 80, "tlsPort": 443}}
JSON
  # Each request has to pass a challenge, and none fails by chance.
  systemd-run -q --unit pebble$n -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 -E PEBBLE_AUTHZREUSE=0 pebble -config "$PWD/$n.json"
done
for n in 0 1; do
  curl -fs --noproxy '*' --cacert cert.pem --retry 60 --retry-delay 1 --retry-all-errors -o root$n.pem https://localhost:1500$n/roots/0
done
trust pebble-root <root0.pem
echo 'server = https://localhost:14000/dir' >>/root/.config/letsencrypt/cli.ini

#!/bin/sh
# Fails unless the server is as all descriptions say.
set -eux
systemctl -q is-enabled shop
curl -sf --retry 20 --retry-delay 1 --retry-all-errors --cacert /etc/ssl/certs/shop.crt --resolve shop.example.org:443:127.0.0.1 \
  https://shop.example.org/ | grep -qx 'shop 1, theme 1, key of 48, role shop'
test "$(stat -c %U /srv/shop/app.py /srv/shop-venv/pyvenv.cfg | uniq)" = shop
grep -rqxF '30 2 * * * shop /srv/shop-venv/bin/python -B /srv/shop/app.py cleanup' /etc/cron.d
test "$(ufw status | grep -cE '^(22|80|443)/tcp +ALLOW')" = 3

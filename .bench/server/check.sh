#!/bin/sh
# Fails unless the server is as all four descriptions say.
set -eux
dpkg -s at cowsay figlet htop logrotate ncdu pv sl tree whois >/dev/null
test "$(getent group adm | grep -oE 'ana|ben|cai|dev|eli' | wc -l)" = 5
diff -r /share/static /srv/static
test "$(cat /etc/app/*.conf | wc -l)" = 100
grep -qx 'backend 10.0.0.3:8020' /etc/app/site20.conf
test "$(grep -c '^SETTING_[0-9]*=on$' /etc/environment)" = 20
for n in 1 2 3 4 5; do
  systemctl -q is-active "app$n"
  systemctl -q is-enabled "app$n"
done

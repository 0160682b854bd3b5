#!/bin/sh
# The server of manifests/examples/app, as a script for its first run.
set -eu
export DEBIAN_FRONTEND=noninteractive
password=${SETTLE_VAR_database_password:?}
apt-get -qy --no-install-recommends --no-upgrade install git python3-venv openssl cron ufw postgresql nginx >/dev/null
useradd --system --shell /usr/sbin/nologin shop
systemctl start postgresql
cd /
printf "CREATE ROLE shop LOGIN PASSWORD '%s';\nCREATE DATABASE shop OWNER shop ENCODING 'UTF8' TEMPLATE template0;\n" "$password" |
  runuser -u postgres -- psql -Xq -v ON_ERROR_STOP=1
install -d -o shop -g shop /srv/shop /srv/shop-venv
runuser -u shop -- git -c advice.detachedHead=false clone -q --branch v1 /var/lib/origin/shop.git /srv/shop
runuser -u shop -- python3 -m venv /srv/shop-venv
runuser -u shop -- /srv/shop-venv/bin/pip install -q -r /srv/shop/requirements.txt
openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=shop.example.org -addext subjectAltName=DNS:shop.example.org \
  -keyout /etc/ssl/private/shop.key -out /etc/ssl/certs/shop.crt 2>/dev/null
mkdir /etc/shop
install -m 640 -g shop /dev/null /etc/shop/settings.json
printf '{"secret_key": "%s", "database_password": "%s"}\n' "$(openssl rand -hex 24)" "$password" >/etc/shop/settings.json
cp /share/shop.service /etc/systemd/system/
cp /share/shop.conf /etc/nginx/conf.d/
systemctl enable -q --now shop nginx
systemctl reload nginx
echo '30 2 * * * shop /srv/shop-venv/bin/python -B /srv/shop/app.py cleanup' >/etc/cron.d/cleanup
for port in 22 80 443; do ufw allow "$port/tcp"; done
ufw default deny incoming
ufw --force enable

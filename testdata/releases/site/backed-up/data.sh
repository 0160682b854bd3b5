#!/bin/bash
# Works on the data that settle.yaml backs up. It changes the whole system, so run it only in a disposable machine.
#
#   data.sh start           starts the database servers
#   data.sh first|second    writes that version of the data
#   data.sh show            prints the data
#   data.sh save|load DIR   copies the data, and all that a restore has stored, to or from a directory
set -euo pipefail
cd /

postgres() { runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 "$@"; }

case $1 in
start)
  systemd-id128 new >/etc/machine-id # a backup needs one
  pg_ctlcluster "$(ls /etc/postgresql)" main restart
  systemctl start mariadb
  ;;
first)
  mkdir -m 755 /srv/shop
  echo first | tee /srv/shop/{upload,deleted} >/srv/motd
  sqlite3 /srv/shop/app.db "CREATE TABLE notes AS SELECT 'first' AS body"
  postgres -c "CREATE DATABASE shop TEMPLATE template0 ENCODING UTF8 LOCALE 'C'"
  postgres shop -c "CREATE TABLE notes AS SELECT 'first' AS body"
  mariadb -e "CREATE DATABASE blog; USE blog; CREATE TABLE notes (body text); INSERT INTO notes VALUES ('first');
    CREATE VIEW bodies AS SELECT body FROM notes"
  ;;
second)
  chmod 750 /srv/shop
  rm /srv/shop/deleted
  echo second | tee /srv/shop/{upload,added} >/srv/motd
  sqlite3 /srv/shop/app.db "UPDATE notes SET body = 'second'"
  postgres shop -c "UPDATE notes SET body = 'second'"
  mariadb blog -e "UPDATE notes SET body = 'second'"
  ;;
show)
  stat -c %a /srv/shop
  ls /srv/shop
  cat /srv/shop/upload /srv/motd
  sqlite3 /srv/shop/app.db 'SELECT body FROM notes'
  postgres shop -c 'SELECT body FROM notes'
  mariadb -N blog -e 'SELECT body FROM bodies'
  ;;
save)
  mkdir "$2/root"
  cp -a --parents srv/shop srv/motd var/lib/settle-restore .settle-restore-* "$2/root"
  for name in $(postgres -c "SELECT datname FROM pg_database WHERE datname ~ '^shop(_|$)'"); do
    runuser -u postgres -- pg_dump --create "$name"
  done >"$2/postgres.sql"
  mariadb -Ne "SHOW DATABASES WHERE \`Database\` RLIKE '^blog(_|$)'" | xargs mariadb-dump --skip-comments --databases >"$2/mysql.sql"
  ;;
load)
  tar -cC "$2/root" . | tar -x --no-overwrite-dir
  postgres <"$2/postgres.sql" >/dev/null
  mariadb <"$2/mysql.sql"
  ;;
*)
  echo "data.sh: unknown command $1" >&2
  exit 2
  ;;
esac

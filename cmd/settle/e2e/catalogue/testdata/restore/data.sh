#!/bin/sh
# data.sh TEXT writes the text into the files and databases of setup.sh. Without a text, it prints theirs on one line.
set -eu
cd /
if [ $# = 1 ]; then
  echo "$1" | tee /srv/site/volume/upload /var/linked/upload '/srv/site/docs/a [1]*' >/dev/null
  sqlite3 /srv/site/app.db "UPDATE notes SET body = '$1'"
  runuser -u postgres -- psql -q my-shop -c "UPDATE notes SET body = '$1'"
  mariadb blog -e "UPDATE notes SET body = '$1'"
  exit
fi
{
  cat /srv/site/volume/upload /srv/site/link/upload '/srv/site/docs/a [1]*'
  sqlite3 /srv/site/app.db 'SELECT body FROM notes'
  runuser -u postgres -- psql -At my-shop -c 'TABLE notes'
  mariadb blog -Ne 'SELECT body FROM bodies; SELECT answer(), hex(face) FROM notes'
  mariadb blog -Ne 'SHOW TRIGGERS; SHOW EVENTS' | grep -owE 'trims|tidy'
} | xargs

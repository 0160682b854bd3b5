#!/bin/sh
# data.sh fill creates the data, and starts a writer for a SQLite database in each journal mode.
# data.sh show prints what the writers leave unchanged, and data.sh count the number of transfers in WAL mode.
set -eu
cd /

# Each transaction adds a transfer, and moves its amount from one half of the accounts to the other.
transfer='BEGIN IMMEDIATE; INSERT INTO transfers DEFAULT VALUES;
UPDATE accounts SET balance = balance + iif(id <= 2500, -1, 1) WHERE id % 100 = 0; COMMIT;'

fill() {
  runuser -u postgres -- psql -q shop -c 'SET ROLE shop' \
    -c 'CREATE TABLE orders AS SELECT id, md5(random()::text) FROM generate_series(1, 1000) id'
  mariadb blog -e 'CREATE TABLE posts AS SELECT seq, md5(rand()) AS body FROM seq_1_to_1000'
  chown nobody /srv/site
  install -m 644 "$0" /usr/local/lib/data.sh # the user nobody must be able to read it
  for mode in wal delete; do
    file="/srv/site/$mode \$HOME [1].db"
    runuser -u nobody -- sqlite3 "$file" "PRAGMA journal_mode = $mode; CREATE TABLE transfers (id INTEGER PRIMARY KEY);
CREATE TABLE accounts (id INTEGER PRIMARY KEY, balance, note);
INSERT INTO accounts SELECT value, 0, randomblob(2000) FROM generate_series(1, 5000); $transfer"
    systemd-run -q --unit "writer-$mode" --uid nobody sh /usr/local/lib/data.sh write "$mode"
  done
}

write() {
  while echo "$transfer"; do sleep 0.01; done | sqlite3 -cmd '.timeout 60000' "/srv/site/$1 \$HOME [1].db"
}

show() {
  runuser -u postgres -- psql -At shop -c 'SET ROLE shop' -c 'SELECT md5(string_agg(md5, null ORDER BY id)) FROM orders'
  mariadb blog -Ne 'SELECT * FROM posts ORDER BY seq' | md5sum
  for file in /srv/site/*1].db; do
    stat -c '%n %U %a' "$file"
    sqlite3 -cmd '.timeout 60000' "$file" "BEGIN; PRAGMA journal_mode; PRAGMA integrity_check;
SELECT sum(balance), sum(abs(balance)) - 50 * (SELECT count(*) FROM transfers) FROM accounts;
SELECT hex(sha3_query('SELECT id, note FROM accounts'))"
  done
}

count() {
  sqlite3 -cmd '.timeout 60000' /srv/site/wal*1].db 'SELECT count(*) FROM transfers'
}

"$@"

#!/bin/sh
# Gives a server files and three kinds of database, whose text is "first".
set -eu
cd /
pg_ctlcluster "$(ls /etc/postgresql)" main restart
systemctl start mariadb
useradd ana
useradd ben

# /srv/site has a volume, the repository, a link to another saved path, and files that exclude covers.
mkdir -p /srv/site/volume /srv/site/cache /srv/site/docs /srv/site/pages /var/linked /share/volume
echo '/share/volume /srv/site/volume none bind' >>/etc/fstab
mount /srv/site/volume
ln -s /var/linked /srv/site/link
echo first | tee /srv/site/volume/upload /var/linked/upload '/srv/site/docs/a [1]*' /srv/site/docs/app.log /etc/motd
chown ana:ben /srv/site/volume /srv/site/volume/upload
chmod 2750 /srv/site/volume/upload
ln /srv/site/volume/upload /srv/site/volume/twin

sqlite3 /srv/site/app.db "PRAGMA journal_mode = WAL; CREATE TABLE notes AS SELECT 'first' AS body"
chown ana /srv/site/app.db

runuser -u postgres -- psql -v ON_ERROR_STOP=1 <<'END'
CREATE ROLE shop;
CREATE DATABASE "my-shop" OWNER shop TEMPLATE template0 ENCODING LATIN1 LOCALE 'C';
ALTER DATABASE "my-shop" SET work_mem = '7MB';
COMMENT ON DATABASE "my-shop" IS 'ana''s
\DATABASE "my-shop" here';
REVOKE CONNECT ON DATABASE "my-shop" FROM PUBLIC;
\connect my-shop
CREATE TABLE notes AS SELECT 'first' AS body;
END

# A dump with the settings of the client would lose the character.
printf '[client]\ndefault-character-set=utf8\n' >/etc/mysql/conf.d/charset.cnf
mariadb <<'END'
CREATE DATABASE blog CHARSET utf8mb4;
USE blog;
CREATE TABLE notes (body text, face text);
INSERT INTO notes VALUES ('first', x'F09F9882');
CREATE VIEW bodies AS SELECT body FROM notes;
CREATE TRIGGER trims BEFORE INSERT ON notes FOR EACH ROW SET NEW.body = trim(NEW.body);
CREATE FUNCTION answer() RETURNS int DETERMINISTIC RETURN 42;
CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY DO SELECT 1;
END

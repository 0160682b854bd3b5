//go:build linux

package catalogue_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// unlisted is a server with the project of testdata/lost, whose backup lists no database.
type unlisted struct{ project }

func TestLostServer(t *testing.T) {
	if *restores == "" {
		t.Skip("installs two database servers on two machines: give -restore a directory")
	}
	old := startUnlisted(t)
	old.expect(t, "mkdir /share/volume; settle apply; test ! -e /mnt/backup/restic", 0)
	old.expect(t, "sh /share/data.sh fill; cd /; runuser -u postgres -- createdb extra; job-backup-main", 0)

	// Each step begins with the machine as the step before has left it.
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"wrong settings", old.mistype},
		{"the last address", old.closeLastAddress},
		{"odd databases", old.findOddDatabases},
		{"a second cluster", old.findSecondCluster},
		{"database servers", old.stopServers},
		{"a full disk", old.keepReserve},
		{"another password", old.changePassword},
		{"a new server", old.replace},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

func startUnlisted(t *testing.T) unlisted {
	t.Helper()
	m := boot(t, "postgresql mariadb-server sqlite3 restic python3 openssh-client ca-certificates ufw")
	p := newProject(t, m, "local", "backup", "job", "postgres")
	p.share(t, "testdata/lost/data.sh")
	p.expect(t, "cp "+p.share(t, "testdata/lost/settle.yaml")+` .
systemd-id128 new >/etc/machine-id; systemctl restart systemd-journald; systemctl start postgresql mariadb
for command in job-backup restic restore; do ln -s /usr/local/sbin/$command-main /usr/bin; done`, 0)
	return unlisted{p}
}

func (u unlisted) mistype(t *testing.T) {
	t.Helper()
	for _, c := range []struct{ property, want string }{
		{"sqlite: /srv/typo", "a path is missing: /srv/typo"},
		{"postgres: typo", "a listed database does not exist: typo"},
		{"stop: typo", "a unit under stop does not exist: typo"},
	} {
		edit := "sed 's|^\\( *\\)verify: .*|&\\n\\1" + c.property + "|' /share/settle.yaml >settle.yaml"
		u.expect(t, edit+"; settle apply", 1, "unmet", c.want)
	}
	u.expect(t, "settle check", 1, "a unit under stop does not exist")
	u.expect(t, `sed 's|^\( *\)verify: .*|&\n\1dumps: {mysql-blog.sql: echo other}|' /share/settle.yaml >settle.yaml
settle apply; job-backup-main`, 1, "two dumps have the same name: mysql-blog.sql")
	u.expect(t, `sed 's|^\( *\)verify: .*|&\n\1mysql: [blog, blog]|' /share/settle.yaml >settle.yaml
settle apply; job-backup-main`, 0, "the backup is complete")
	u.expect(t, "cp /share/settle.yaml .; settle apply; settle check", 0)

	// An outage fails only an apply that changes the settings.
	u.expect(t, "mv /mnt/backup/restic /mnt/backup/away; settle apply", 0)
	u.expect(t, "settle apply --var password=during-an-outage", 1, "the repository cannot be opened")
	u.expect(t, "mv /mnt/backup/away /mnt/backup/restic; settle apply", 0, "!has added")
}

func (u unlisted) findOddDatabases(t *testing.T) {
	t.Helper()
	const lock = "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; "
	u.expect(t, `cd /; for name in "ann's a/b=c" shop_old_20250102_030405; do runuser -u postgres -- createdb "$name"; done
mariadb-admin create -- '-a b'; { printf 'SQLite format 3\0'; head -c 4080 /dev/zero; } >/srv/site/fixture.db
sqlite3 /srv/site/cut.db 'CREATE TABLE t AS SELECT randomblob(20000)'; truncate -s 8192 /srv/site/cut.db
sqlite3 /srv/site/newer.db '.dbconfig defensive off' 'CREATE VIEW v AS SELECT 1; PRAGMA writable_schema = ON' \
  "UPDATE sqlite_master SET sql = 'CREATE VIEW v AS syntax of a newer version'"
`+connect("sqlite3 /srv/site/locked.db", lock+"CREATE TABLE notes AS SELECT 12345; ")+`
job-backup-main; systemctl stop client; restic-main ls latest`, 0,
		"postgres-ann's a%2Fb=c.dump", "mysql--a b.sql", "!_old_", "!mysql-sys",
		"fixture.db is saved as a plain file", "cut.db is saved as a plain file, because it is damaged",
		"!locked.db is saved", "!newer.db is saved", "!.db-shm", "![1].db is saved")

	// The row was only in the journal, which exclude covers.
	u.expect(t, "restic-main dump latest /srv/site/locked.db >copy.db; sqlite3 copy.db 'SELECT * FROM notes'", 0, "12345")
}

func (u unlisted) findSecondCluster(t *testing.T) {
	t.Helper()
	u.expect(t, `cd /; version=$(ls /etc/postgresql); pg_createcluster --start $version second -- --no-sync
runuser -u postgres -- psql --cluster $version/second -c 'CREATE TABLE invoices ()'; job-backup-main
restic-main dump latest /var/lib/backup-main/dumps/postgres-cluster-$version-second.sql; restic-main ls latest`, 0,
		"CREATE TABLE public.invoices", "dumps/postgres-shop.dump", "!-main.sql")
	u.expect(t, "pg_ctlcluster $(ls /etc/postgresql) second stop; job-backup-main", 1, "does not answer: the cluster")
	u.expect(t, "pg_dropcluster $(ls /etc/postgresql) second; job-backup-main", 0)
}

func (u unlisted) stopServers(t *testing.T) {
	t.Helper()
	// A stand-in drops a database just before its dump.
	u.expect(t, `printf '#!/bin/sh\nmariadb -e "DROP DATABASE IF EXISTS brief"; exec /usr/bin/mariadb-dump "$@"\n' >dump
install -D dump /root/bin/mariadb-dump; mariadb-admin create brief
PATH=/root/bin:$PATH job-backup-main`, 0, "Unknown database 'brief'", "the backup is complete")
	u.expect(t, "systemctl stop mariadb; job-backup-main", 1, "a database server does not answer: mysql")
	// The server's package seems to be removed.
	u.expect(t, "chmod -x /usr/sbin/mariadbd; job-backup-main || chmod +x /usr/sbin/mariadbd", 0,
		"a database server does not answer: mysql")
	u.expect(t, `rm /var/lib/backup-main/answered-mysql; systemctl start mariadb
printf '[client]\nuser=stranger\npassword=wrong\n' >/etc/mysql/conf.d/login.cnf
job-backup-main || rm /etc/mysql/conf.d/login.cnf`, 0, "a database server refuses the backup: mysql")
}

// keepReserve leaves 8 MB above the reserve, which is too little for one dump and for the copies of SQLite.
func (u unlisted) keepReserve(t *testing.T) {
	t.Helper()
	u.expect(t, `cd /; state=/var/lib/backup-main; cp -a $state /root/state
mount -t tmpfs -o size=16m none $state; cp -a /root/state/. $state
runuser -u postgres -- psql extra -c "CREATE TABLE large AS SELECT repeat('a', 12000000)"
job-backup-main || umount $state; restic-main ls latest --tag incomplete`, 0,
		"the disk has no room for a dump: postgres-extra.dump", "[1].db is saved as a plain file, because its copy has no room",
		"dumps/postgres-shop.dump", "!dumps/postgres-extra.dump", "!No space left")
}

func (u unlisted) changePassword(t *testing.T) {
	t.Helper()
	const opens = "RESTIC_PASSWORD=first-password restic -r /mnt/backup/restic cat config"
	out := u.expect(t, `echo first-password | restic-main key add
sed -i 's/first-password/" second password "/' settle.yaml; settle apply -q; `+opens, 0, "has added the new password")
	u.expect(t, "settle apply", 0, "!has added")
	u.expect(t, regexp.MustCompile(`restic-main key remove .*`).FindString(out)+"\n"+opens, 1, "wrong password")
	u.expect(t, "settle apply --var password=first-password", 1, "it is not added again")

	// The role of settle 0.11 has stored no password. After an outage, the job adds the password, and the apply reports it.
	u.expect(t, `settle apply; rm /var/lib/backup-main/password; mv /mnt/backup/restic /mnt/backup/away
sed -i 's/" second password "/third-password/' settle.yaml; settle apply`, 1, "the repository cannot be opened")
	u.expect(t, "mv /mnt/backup/away /mnt/backup/restic; job-backup-main; settle check", 0, "has added the new password")
	u.expect(t, "settle apply", 0, "has added the new password")

	// Under settle 0.11, a new password has closed the backups. It has never opened them, so it can be added later.
	u.expect(t, `rm /var/lib/backup-main/password*; sed -i s/third-password/fourth-password/ /etc/default/restic-main
settle apply --var password=fourth-password`, 1, "declare a password that does")
	u.expect(t, "settle apply; settle apply --var password=fourth-password; settle apply", 0,
		"has added the new password")
}

// closeLastAddress deletes the only address of from. The project does not prune.
func (u unlisted) closeLastAddress(t *testing.T) {
	t.Helper()
	const login = "PGPASSWORD=correct-horse psql -h 192.0.2.7 -U shop -c 'SELECT 1'"
	u.expect(t, `ip address add 192.0.2.7/32 dev lo
sed 's|correct-horse|&, from: [192.0.2.7]|' /share/settle.yaml >settle.yaml; settle apply; `+login, 0)
	u.expect(t, "cp /share/settle.yaml .; settle apply || ! "+login, 0, "no pg_hba.conf entry",
		"the manifest no longer manages ufw")
	u.expect(t, "settle apply --prune", 0)
}

func (u unlisted) replace(t *testing.T) {
	t.Helper()
	want := u.expect(t, "sh /share/data.sh show", 0, "wal\nok\n0|0\n", "delete\nok\n0|0\n")
	transfers := strings.TrimSpace(u.expect(t, "sh /share/data.sh count", 0))
	out := u.expect(t, "job-backup-main; systemctl is-active writer-wal; systemctl is-active writer-delete", 0, "![1].db is saved")
	restore := "restore-main " + regexp.MustCompile(`snapshot (\w+) saved`).FindStringSubmatch(out)[1]

	fresh := startUnlisted(t)
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", u.Share+"/volume", fresh.Share).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	u.Stop()
	fresh.expect(t, "sed -i s/first-password/third-password/ settle.yaml; settle apply", 0, "!has added")
	fresh.expect(t, "systemctl stop mariadb; "+restore+" || systemctl start mariadb", 0, "that server does not answer")
	fresh.expect(t, restore+" --yes; settle apply; settle check", 0, "the database extra: this server lacks it")
	if got := fresh.expect(t, "sh /share/data.sh show", 0); got != want {
		t.Errorf("the new server has:\n%s\nwant:\n%s", got, want)
	}
	fresh.expect(t, "test $(sh /share/data.sh count) -ge "+transfers, 0)
	fresh.expect(t, nextSecond+restore+" extra --yes; "+strings.Replace(sql, "shop", "extra", 1)+`'\dt'`, 0, "large")

	// A newer journal goes aside although exclude covers it, and applications migrate again.
	const journal = `for file in /srv/site/wal*1].db; do echo newer >"$file-wal"; done; rm /var/lib/settle-restore/loaded; `
	for _, path := range []string{"/srv/site", "'/srv/site/wal $HOME [1].db'"} {
		fresh.expect(t, journal+nextSecond+restore+" "+path+" --yes >/dev/null; ls /srv/site /var/lib/settle-restore/loaded", 0, "!-wal")
	}
}

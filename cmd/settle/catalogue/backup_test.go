//go:build linux

package catalogue_test

import (
	"strings"
	"testing"
)

func (r rental) backUpAndRestore(t *testing.T) {
	t.Helper()
	const sql = "cd /; runuser -u postgres -- psql -At shop -c "
	r.server.expect(t, `pg_ctlcluster "$(ls /etc/postgresql)" main restart; runuser -u postgres -- createdb shop
echo logo >/srv/upload; `+sql+`"CREATE TABLE orders AS SELECT 'three pears' AS item"`, 0)
	r.typeGuide(t, "backups.md", func(command string) {
		if strings.Contains(command, "systemctl start") {
			r.server.expect(t, "/usr/local/sbin/job-backup-main", 1, "/mnt/backup/restic is on the root file system")
			r.server.expect(t, "mkdir /mnt/backup; mount -t tmpfs none /mnt/backup", 0)
		}
		if strings.Contains(command, "restore latest") {
			r.server.expect(t, "rm /srv/upload; "+sql+"'DELETE FROM orders'", 0)
		}
	})
	r.server.expect(t, "cat /srv/upload; "+sql+"'TABLE orders'", 0, "logo", "three pears")
	r.server.expect(t, "stat -c %a /etc/default/restic-main; ls /var/lib/backup-main", 0, "600", "!dumps")
}

func (r rental) failDump(t *testing.T) {
	t.Helper()
	r.server.expect(t, "runuser -u postgres -- dropdb shop; /usr/local/sbin/job-backup-main", 1, "the dump postgres-shop.dump has failed")
	r.server.expect(t, "/usr/local/sbin/restic-main ls latest --tag incomplete", 0, "/srv/upload", "postgres-globals.sql", "!postgres-shop.dump")
	r.server.expect(t, "mv /mnt/backup/restic /mnt/backup/away; systemctl start job-backup-main", 1)
	r.server.expect(t, round+"round; round; touch /var/lib/settle-job/backup-main/success", 0, "server.example.org: 1 new fault",
		"alert:job#backup#main/backup-main/due: the job has failed (exit-code), and last succeeded on", "sudo /var/lib/settle-ssh/settle check --name server")
	r.laptop.expect(t, "settle status", 0, "faulty", "systemd reports job-backup-main.service as failed")
	r.server.expect(t, "test ! -e /mnt/backup/restic; mv /mnt/backup/away /mnt/backup/restic", 0)
}

// The laptop serves as a second server with the same host name, and reaches the repository with sftp.
func (r rental) shareRepository(t *testing.T) {
	t.Helper()
	r.server.expect(t, "chown -R ana /mnt/backup", 0)
	p := newProject(t, r.laptop.Machine, "second", "job", "backup")
	p.save(t, "settle.yaml", `edition: 3
vars: {backup_password: {secret: true, required: true}}
vars_from: ../server/secrets.yaml.age
resources:
- backup:
  - main: {repository: "sftp:ana@server.example.org:/mnt/backup/restic", password: "${var.backup_password}",
      paths: /etc/hosts, keep_daily: 1, keep_weekly: 0, keep_monthly: 0}
`)
	p.converge(t)
	p.expect(t, "/usr/local/sbin/restic-main dump latest /srv/upload", 0, "logo")

	// Each machine gets an old snapshot. The second of them locks the repository until the job has had to wait.
	other := strings.TrimSpace(r.server.expect(t, "cat /etc/machine-id", 0))
	p.expect(t, `PATH=/usr/local/sbin:$PATH; systemd-id128 new >id; mount --bind id /etc/machine-id
await() { timeout 120 sh -c "until $1; do sleep 0.2; done"; }
restic-main backup --time '2001-01-01 00:00:00' --tag "main,$(cat id)" /etc/hosts
{ await 'grep -qs "already locked" /var/lib/backup-main/errors'; touch waited; echo data; } |
  restic-main backup --time '2002-01-01 00:00:00' --tag main,`+other+` --stdin &
await 'ssh ana@server.example.org ls /mnt/backup/restic/locks | grep -q .'
systemctl start job-backup-main; wait $!; test -e waited`, 0)
	p.expect(t, "/usr/local/sbin/restic-main snapshots", 0, "!2001-01-01", "2002-01-01", "4 snapshots")
}

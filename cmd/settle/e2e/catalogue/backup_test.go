//go:build linux

package catalogue_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

const sql = "cd /; runuser -u postgres -- psql -At shop -c "

// exampleID stands for the reader's snapshot in backups.md.
const exampleID = "4f2a9c1e"

// The volume in backups.md, and the directory that stands in for it.
const (
	exampleVolume = "source: LABEL=backup, options: nofail"
	sharedVolume  = "source: /share/volume, options: bind"
)

// readBackups returns backups.md up to a text, for a server that has the directory /share/volume.
func readBackups(t *testing.T, end string) string {
	t.Helper()
	return upTo(t, readGuide(t, "backups.md", exampleVolume, sharedVolume), end)
}

// readSection returns a section of backups.md, with the id of the reader's snapshot.
func readSection(t *testing.T, heading, id string) string {
	t.Helper()
	_, rest, ok := strings.Cut(readGuide(t, "backups.md", exampleID, id), "\n## "+heading+"\n")
	if !ok {
		t.Fatalf("backups.md lacks the section %q", heading)
	}
	section, _, _ := strings.Cut(rest, "\n## ")
	return section
}

// findSnapshot returns the id of the oldest snapshot.
func (p project) findSnapshot(t *testing.T) string {
	t.Helper()
	return p.Shell(t, "/usr/local/sbin/restore-main")[:len(exampleID)]
}

// addShop gives a server the repository of application.md.
func (p project) addShop(t *testing.T) {
	t.Helper()
	p.Shell(t, "sh "+p.share(t, "testdata/shop.sh")+" /var/git/shop.git "+p.share(t, "testdata/shop.py")+`
git config --system url./var/git/.insteadOf https://git.example.org/`)
}

// backUp deploys the application of its guide, without a site and a virtual environment.
func (r rental) backUp(t *testing.T) {
	t.Helper()
	r.server.addShop(t)
	page := upTo(t, readGuide(t, "application.md", ".venv/bin/python ", "python3 ", " postgres site", " postgres"), "$ settle plan")
	page = regexp.MustCompile(`(?m)^ +(.*venv|build_environment:|- site:|- shop.example.org:).*\n`).ReplaceAllString(page, "")
	r.laptop.follow(t, page+"```", nil)
	r.server.Shell(t, "mkdir /share/volume")
	r.laptop.follow(t, readBackups(t, "## If a backup fails"), func(command string) {
		if strings.Contains(command, "systemctl start") {
			r.server.expect(t, `echo logo >/srv/upload; runuser -u shop -- sh -c 'echo photo >/var/lib/app-shop/media/upload'
`+sql+`"SET ROLE shop; CREATE TABLE orders (item text); INSERT INTO orders VALUES ('three pears')"`, 0)
		}
	})
	r.laptop.follow(t, readSection(t, "One file, or a drill", r.server.findSnapshot(t)), nil)
	r.server.expect(t, "stat -c %a /etc/default/restic-main; ls /var/lib/backup-main", 0, "600", "!dumps")
}

func (r rental) changePassword(t *testing.T) {
	t.Helper()
	key := regexp.MustCompile(`\*(\w{8}) `).FindStringSubmatch(r.server.Shell(t, "/usr/local/sbin/restic-main key list"))[1]
	r.laptop.follow(t, strings.ReplaceAll(readSection(t, "Change the password", exampleID), "7c1d05b3", key), nil)
}

// loseServer destroys the server after a second release, and brings the backup of the first to the spare.
func (r rental) loseServer(t *testing.T) {
	t.Helper()
	r.laptop.expect(t, "sed -i 's/ref: v1/ref: v2/' shop.yaml; settle apply", 0, "with a migration")
	id := r.server.findSnapshot(t)
	uid := strings.TrimSpace(r.server.Shell(t, "id -u shop"))
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", r.server.Share+"/volume", r.spare.Share).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	r.laptop.Shell(t, "ip link delete eth0; "+plugIn+"eth1")
	r.server.Stop()
	*r.server = r.spare
	r.server.addShop(t)
	r.server.Shell(t, "useradd --uid "+uid+" other")
	r.laptop.expect(t, "ssh root@server.example.org true", 255, "HOST IDENTIFICATION HAS CHANGED")

	r.laptop.follow(t, readSection(t, "A lost server", id), func(command string) {
		if command == "settle run -- restore-main\n" { // the empty server makes the newest snapshot
			r.server.Shell(t, "systemctl start job-backup-main")
		}
	})
	r.server.expect(t, `cat /srv/upload /var/lib/app-shop/media/upload; stat -c %U:%G /var/lib/app-shop/media/upload
`+sql+`"SET ROLE shop; TABLE orders" -c "SELECT string_agg(version, ' ') FROM migrated"`, 0, "logo\nphoto\nshop:shop\n", "three pears", "\nv1 v2\n")
	r.server.expect(t, "systemctl is-active job-backup-main.timer; cat /opt/settle-app/shop/current/version", 0, "v2")

	// The further steps have the database without the application.
	r.laptop.expect(t, "settle check; sed -i /shop.yaml/d settle.yaml; sed -i /app.shop/d backup.yaml; settle apply", 0)
}

func (r rental) failDump(t *testing.T) {
	t.Helper()
	r.server.expect(t, sql+`"ALTER DATABASE shop SET session_preload_libraries = missing"; /usr/local/sbin/job-backup-main`, 1,
		"a dump has failed or is empty: postgres-shop.dump")
	r.server.Shell(t, "cd /; runuser -u postgres -- dropdb shop")
	r.server.expect(t, "/usr/local/sbin/restic-main ls latest --tag incomplete", 0, "/srv/upload", "postgres-globals.sql", "!postgres-shop.dump")
	r.server.expect(t, `echo 'none /mnt/backup/restic tmpfs defaults' >>/etc/fstab; /usr/local/sbin/job-backup-main || sed -i '$d' /etc/fstab`, 0, "the volume of the repository")
	r.server.Shell(t, "mv /mnt/backup/restic /mnt/backup/away")
	r.laptop.follow(t, readSection(t, "If a backup fails", exampleID), nil)
	r.server.expect(t, round+"round; round; touch /var/lib/settle-job/backup-main/success", 0,
		"POST server.example.org: the job backup-main has failed (the repository cannot be opened), and last succeeded on",
		"[alert:job#backup#main/backup-main/due]\n", "sudo /var/lib/settle-ssh/settle check --name server")
	r.laptop.expect(t, "settle status", 0, "faulty", "systemd reports job-backup-main.service as failed")
	r.server.expect(t, "test ! -e /mnt/backup/restic; mv /mnt/backup/away /mnt/backup/restic", 0)
}

// The laptop serves as another server with the same host name, and reaches the repository with sftp.
func (r rental) restoreElsewhere(t *testing.T) {
	t.Helper()
	r.server.expect(t, "chown -R ana /mnt/backup", 0)
	p := newProject(t, r.laptop.Machine, "second", "job", "backup")
	p.save(t, "settle.yaml", `vars: {backup_password: {secret: true, required: true}}
vars_from: ../server/secrets.yaml.age
resources:
- backup:
  - main: {repository: "sftp:ana@server.example.org:/mnt/backup/restic", password: "${var.backup_password}",
      paths: /etc/hosts, keep_daily: 1, keep_weekly: 0, keep_monthly: 0}
`)
	p.converge(t)
	p.expect(t, "/usr/local/sbin/restore-main "+p.findSnapshot(t)+" /srv/upload --yes; cat /srv/upload; settle apply", 0, "logo")
}

func (r rental) shareRepository(t *testing.T) {
	t.Helper()
	r.server.expect(t, "chown -R ana /mnt/backup", 0)
	p := project{r.laptop.Machine, "/share/second"}

	// Each machine gets an old snapshot. The second of them locks the repository until the job has had to wait.
	other := strings.TrimSpace(r.server.expect(t, "cat /etc/machine-id", 0))
	p.expect(t, `PATH=/usr/local/sbin:$PATH; systemd-id128 new >id; mount --bind id /etc/machine-id
await() { timeout 120 sh -c "until $1; do sleep 0.2; done"; }
restic-main backup --time '2001-01-01 00:00:00' --tag "main,$(cat id)" /etc/hosts
{ await 'grep -qs "already locked" /var/lib/backup-main/errors'; touch waited; echo data; } |
  restic-main backup --time '2002-01-01 00:00:00' --tag main,`+other+` --stdin &
await 'ssh ana@server.example.org ls /mnt/backup/restic/locks | grep -q .'
systemctl start job-backup-main; wait $!; test -e waited`, 0)
	p.expect(t, "/usr/local/sbin/restic-main snapshots", 0, "!2001-01-01", "2002-01-01", "5 snapshots")
}

// loseData has a volume, and an application that writes to its database without a pause.
func (r rental) loseData(t *testing.T) {
	t.Helper()
	p := newProject(t, r.laptop.Machine, "third", "job", "backup")
	declare := func(properties string) {
		p.declare(t, "backup: [data: {repository: /var/backups/restic, on_root_filesystem: true, password: long-enough, "+
			"on_success: echo pinged, dumps: {word: 'echo private$RESTIC_PASSWORD; ! grep -q private /proc/$$/cmdline'}, "+properties+"}]")
	}
	const backUp, restic = "/usr/local/sbin/job-backup-data", "\n/usr/local/sbin/restic-data "
	declare("paths: [/srv/volume, /srv/app, /srv/unused], sqlite: /srv/app/app.db")
	p.expect(t, `mkdir /srv/volume /srv/app /srv/unused; mount -t tmpfs none /srv/volume
sqlite3 /srv/app/app.db 'CREATE TABLE notes AS SELECT randomblob(4000) FROM generate_series(1, 2000)'
sqlite3 /srv/volume/other.db 'CREATE TABLE a (b)'; chown nobody /srv/app/app.db; settle apply -q
systemd-run -q --unit writer sh -c "yes 'UPDATE notes SET rowid = -rowid WHERE rowid % 50 = 0;' | nice sqlite3 -cmd '.timeout 60000' /srv/app/app.db"
`+backUp+"\nsystemctl stop writer"+restic+`restore latest --target restored; ls -A restored/srv/app
cd restored/var/lib/backup-data/dumps; cat word; stat -c %U sqlite-*; sqlite3 sqlite-srv-app-app.db 'PRAGMA integrity_check; SELECT count(*) FROM notes'`, 0,
		"pinged", "!plain file", "!app.db", "\nprivate\nnobody\nok\n2000\n")

	// Without its list of paths, as after an update of the role, the job asks the last snapshot.
	p.expect(t, "umount /srv/volume; rm /var/lib/backup-data/filled; "+backUp, 1, "a path has lost all its files: /srv/volume", "!/srv/unused", "!pinged")
	declare("paths: /srv/app, sqlite: /srv/app/app.db, exclude: app")
	p.expect(t, "touch -d tomorrow /srv/app/upload; settle apply; "+backUp, 1, "a path gives no file: /srv/app")
	p.expect(t, "echo 'none /srv/app tmpfs defaults' >>/etc/fstab; printf damage | dd of=/srv/app/app.db bs=4096 seek=9 conv=notrunc; "+backUp, 1,
		"is corrupt: /srv/app/app.db", "the volume of a path is not mounted: /srv/app")
	p.expect(t, restic+"snapshots --tag incomplete", 0, "3 snapshots")

	declare("paths: /srv/app, may_be_empty: /srv/app, append_only: true, keep_daily: 1, keep_weekly: 0, keep_monthly: 0")
	p.expect(t, restic+`backup --time '2001-01-01 00:00:00' --tag "data,$(cat /etc/machine-id)" /etc/hosts
rm /srv/app/*; settle apply; `+backUp+restic+"snapshots", 0, "pinged", "2001-01-01")
	p.expect(t, restic+`backup --time '2199-01-01 00:00:00' --tag "data,$(cat /etc/machine-id)" /etc/hosts
`+backUp+" ||"+restic+"forget latest", 0, "a snapshot is dated in the future: 2199", "!pinged")
	p.expect(t, `printf damage | dd of="$(ls -S /var/backups/restic/data/*/* | head -n 1)" bs=1 seek=1000 conv=notrunc; `+backUp, 1,
		"the repository is damaged", "!pinged")

	// The fault has the reason, but neither the command of a dump nor its name or output.
	p.declare(t, "backup: [data: {repository: /var/backups/restic, on_root_filesystem: true, password: long-enough, "+
		"dumps: {private: 'echo private >&2; false'}}]")
	p.expect(t, "settle apply >/dev/null; systemctl start job-backup-data || settle check", 1, "has failed (a dump has failed or is empty)", "!private")
}

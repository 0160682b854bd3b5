//go:build linux

package catalogue_test

import (
	"flag"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

var restores = flag.String("restore", "", "restore under bad conditions on Debian 12 and 13, and keep the minimal root in this directory")

// victim is a server with the data of testdata/restore, and one snapshot of it.
type victim struct {
	project
	id string
}

func TestRestore(t *testing.T) {
	if *restores == "" {
		t.Skip("installs two database servers on two systems: give -restore a directory")
	}
	machine.Require(t)
	for name, root := range map[string]string{"this system": "/", "Debian 13": makeMinimalRoot(t, *restores, "trixie")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			startVictim(t, root).runSteps(t)
		})
	}
}

// Each step begins with the machine as the step before has left it.
func (v victim) runSteps(t *testing.T) {
	t.Helper()
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"refusals", v.refuse},
		{"a full disk", v.fillDisk},
		{"clients", v.keepClients},
		{"a wrong snapshot", v.goBack},
		{"kills, a reboot and a pull", v.kill},
		{"corrupt databases", v.corrupt},
		{"open files", v.nameProcesses},
		{"unknown owners", v.giveToRoot},
		{"a renamed path", v.renamePath},
		{"migrations and holds", v.migrateAgain},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

func startVictim(t *testing.T, root string) victim {
	t.Helper()
	p := newProject(t, machine.StartFrom(t, root), "local", "app", "app_version", "backup", "job", "pull")
	p.Install(t, "postgresql mariadb-server sqlite3 restic python3 git openssh-client ca-certificates")
	p.share(t, "testdata/restore/data.sh")
	p.share(t, "testdata/restore/kill.sh")
	p.share(t, "testdata/restore/kill-rename.sh")
	p.expect(t, "sh "+p.share(t, "testdata/restore/setup.sh")+"; cp "+p.share(t, "testdata/restore/settle.yaml")+` .
printf '[Service]\nExecStart=sleep infinity\n' >/etc/systemd/system/reader.service; systemctl start reader
systemd-id128 new >/etc/machine-id; systemctl restart systemd-journald; git init -q /var/git; cp /share/settle /usr/bin
settle apply; /usr/local/sbin/job-backup-main; sh /share/data.sh second`, 0)
	return victim{p, p.findSnapshot(t)}
}

// restore returns the command for the snapshot.
func (v victim) restore(arguments string) string {
	return "/usr/local/sbin/restore-main " + v.id + " " + arguments
}

func (v victim) expectData(t *testing.T, text string) {
	t.Helper()
	v.expect(t, "sh /share/data.sh", 0, strings.Repeat(text+" ", 6)+"42 F09F9882 trims tidy\n")
}

func (v victim) expectUnchanged(t *testing.T) {
	t.Helper()
	v.expectData(t, "second")
	v.expect(t, `for unit in app-idle reader job-backup-main.timer; do timeout 60 sh -c "until systemctl -q is-active $unit; do sleep 0.2; done"; done
ls -A / /srv/site/volume /var/lib/settle-restore; mariadb -e 'SHOW DATABASES'; cd /; runuser -u postgres -- psql -l`, 0, "!.settle-restore", "!unfinished", "!_new_", "!_old_")
}

func (v victim) refuse(t *testing.T) {
	t.Helper()
	v.expect(t, v.restore(""), 0, "would replace: /srv/site/volume", "would replace: /var/linked", "the mysql database blog",
		"would leave: /etc/motd", "own.txt", "the accounts of PostgreSQL", "would leave: the database mysql", "reader.service", "job-settle-pull-site.timer")
	v.expect(t, "/usr/local/sbin/restore-main latest", 1, "latest is not the id of a snapshot")
	v.expect(t, v.restore("/etc"), 1, "/etc is not replaced as a whole")
	v.expect(t, v.restore("/srv"), 1, "/srv is neither a saved path")
	v.expect(t, v.restore("/var/lib/mysql/blog"), 1, "it belongs to a database server")
	v.expect(t, v.restore("/srv/site/restic/data"), 1, "it belongs to the repository")
	v.expect(t, "mv /var/linked /var/away; ln -s /var/git /var/linked; chown -h ana /var/linked\n"+
		v.restore("--yes || rm /var/linked; mv -T /var/away /var/linked"), 0, "the link /var/linked belongs neither to root nor")
	v.expect(t, "mv /srv/site/docs /srv/away; "+v.restore("/srv/site/docs/'a [1]*' --yes || mv /srv/away /srv/site/docs"), 0,
		"needs the directory /srv/site/docs, which is missing; name it")
	v.expect(t, "sed -i.old s,app.db,volume/upload, /etc/default/restore-main.json\n"+
		v.restore("/srv/site/volume/upload --yes || mv /etc/default/restore-main.json.old /etc/default/restore-main.json"), 0, "has no dump of the database")
	v.expect(t, "umount /srv/site/volume; "+v.restore("|| mount /srv/site/volume"), 0, "the volume /srv/site/volume of /etc/fstab is not mounted")
	v.expect(t, "usermod -l anna ana; "+v.restore("--yes || usermod -l ana anna"), 0, "lacks owners of the snapshot's files: the user ana")
	v.expect(t, `cd /; rename() { runuser -u postgres -- psql -c "ALTER ROLE $1 RENAME TO $2"; }
rename shop store; `+v.restore("--yes || rename store shop"), 0, `role "shop" does not exist`, "postgres-globals.sql", "Nothing was changed")
	v.expectUnchanged(t)
}

func (v victim) fillDisk(t *testing.T) {
	t.Helper()
	v.expect(t, "mount -t tmpfs -o size=64k none /var/linked; head -c 64k /dev/zero >/var/linked/full\n"+
		v.restore("--yes || umount /var/linked"), 0, "/var/linked lacks 8.2 kB", "!stopping")
	v.expectUnchanged(t)
}

// connect returns commands that start the unit client, and wait until it has read the table notes.
func connect(client, before string) string {
	return `: >/run/client; systemd-run -q --collect --unit client sh -c '{ echo "` + before + `SELECT * FROM notes;"; sleep infinity; } | ` + client + ` >/run/client'
timeout 60 sh -c 'until grep -qE "second|12345" /run/client; do sleep 0.2; done'
`
}

// keepClients also tests that a restore which gives up starts the units again, except for the spare of an application.
func (v victim) keepClients(t *testing.T) {
	t.Helper()
	v.expect(t, `printf '[Service]\nExecStart=sleep infinity\n' >/run/systemd/system/app-idle.spare.service; systemctl start app-idle.spare`, 0)
	for database, client := range map[string]string{
		"my-shop":          "runuser -u postgres -- psql my-shop",
		"blog":             "mariadb --unbuffered blog",
		"/srv/site/app.db": "sqlite3 /srv/site/app.db",
	} {
		v.expect(t, connect(client, "")+v.restore(database+" --yes || systemctl stop client"), 0, "the database "+database+" still has clients")
	}
	v.expectUnchanged(t)
	v.expect(t, "systemctl is-active app-idle.spare", 3, "inactive")
}

// goBack also exchanges the uids of two accounts.
func (v victim) goBack(t *testing.T) {
	t.Helper()
	out := v.expect(t, `usermod -l other ana; usermod -l ana ben; usermod -l ben other; chmod 700 /srv/site/volume
echo second | tee /srv/site/docs/app.log /srv/site/cache/page /srv/site/docs/later /etc/motd
mkdir /srv/site/other; echo '{"repository": "/srv/site/other"}' >/etc/default/restore-other.json
`+v.restore("--yes; test -d /srv/site/other"), 0, "goes on after Ctrl-C", "rm -r --one-file-system", "A restore ends no hold")
	v.expectData(t, "first")
	v.expect(t, "cd /srv/site; stat -c '%n %U:%G %a' volume volume/twin app.db; cat docs/app.log cache/page /etc/motd; ls docs; systemctl is-active reader", 0,
		"volume ana:ben 755\nvolume/twin ana:ben 2750\napp.db ana:root 644\nsecond\nsecond\nsecond\n", "!later")
	v.expect(t, `cd /; runuser -u postgres -- psql -At my-shop -c 'SHOW work_mem' -c '\l+ my-shop'`, 0,
		"7MB", "my-shop|shop|LATIN1", "=T/shop", "ana's\n\\DATABASE \"my-shop\" here")

	back := "/usr/local/sbin/" + regexp.MustCompile(`restore-main --back .*`).FindString(out)
	id := findRestore(out)
	v.expect(t, "/usr/local/sbin/restore-main", 0, "saved: /srv/site/volume/.settle-restore-"+id, "saved: the mysql database blog_old_"+id, "dropdb my-shop_old_"+id, "--back "+id)
	v.expect(t, "systemctl stop mariadb; /usr/local/sbin/restore-main; systemctl start mariadb", 0, "blog_old_"+id+", whose server does not answer")
	v.expect(t, "mount -t tmpfs none /srv/site/pages; "+back+" || umount /srv/site/pages", 0, "/srv/site/pages is a mount point")
	v.expect(t, "mkdir /srv/site/pages/other; sed -i s,site,site/pages, /etc/default/restore-other.json; "+back, 1, "/srv/site/pages/other is a mount point or a repository")
	v.expect(t, "rm /etc/default/restore-other.json; mv /var/linked /var/away; ln -s git /var/linked\n"+
		back+" || rm /var/linked; mv -T /var/away /var/linked", 0, "a link now leads from /var/linked")
	out = v.expect(t, back, 0)
	v.expectData(t, "second")
	v.expect(t, "cat /srv/site/docs/later; stat -c %a /srv/site/volume; "+back, 1, "second\n700\n", "cannot be taken back")
	free := regexp.MustCompile(`(?m)^  .*`).FindAllString(out, -1)
	v.expect(t, strings.Join(free, "\n")+"\nsettle apply; settle check; journalctl", 0, "!correct-horse")
	v.expectData(t, "second")
}

func (v victim) killAtTables(t *testing.T, step string) {
	t.Helper()
	v.expect(t, "install /share/kill.sh /usr/local/sbin/mariadb; echo "+step+" >/root/kill\n"+v.restore("--yes"), 1, "The restore has not ended")
}

func (v victim) kill(t *testing.T) {
	t.Helper()
	v.killAtTables(t, "prepare")
	v.killAtTables(t, "aside")
	v.expect(t, "sh /share/kill-rename.sh from "+v.id+" || echo status $?", 0, "status 137")
	v.killAtTables(t, "place")
	v.expect(t, "sh /share/kill-rename.sh to "+v.id+" || echo status $?", 0, "status 137")
	// A program creates the database again, and leaves its journal. Unless it is stopped first, it may see the end of its input and clean up.
	v.expect(t, connect("sqlite3 /srv/site/app.db", "PRAGMA journal_mode = WAL; CREATE TABLE notes AS SELECT 12345 AS body; ")+
		v.restore("--yes || { systemctl kill --signal STOP client; systemctl kill --signal KILL client; }; test -s /srv/site/app.db-wal"), 0, "app.db still has clients", "current.json", "Remove the cause")
	v.Run(t, "systemctl", "reboot")
	v.BootAgain(t)
	v.expect(t, "mountpoint /srv/site/volume || mount /srv/site/volume; systemctl start mariadb postgresql", 0)
	for _, unit := range []string{"job-settle-pull-site", "job-backup-main", "app-idle", "reader"} {
		v.expect(t, "systemctl start "+unit, 1, "Assertion failed")
	}
	v.expect(t, "/usr/local/sbin/job-backup-main", 1, "a restore has not ended")
	v.expect(t, "settle check", 1, "app-idle")
	v.expect(t, "/usr/local/sbin/restore-main", 0, "A restore has not ended", "Earlier restores", "!rm -r")
	v.expect(t, v.restore("blog --yes"), 1, "another restore has not ended")
	v.expect(t, v.restore("--yes"), 0, "settle apply")
	v.expectData(t, "first")
	v.expect(t, `settle apply; settle check; for unit in app-idle job-settle-pull-site.timer job-backup-main.timer; do systemctl is-active $unit; done
systemctl start job-backup-main; /usr/local/sbin/restic-main ls latest; find /etc/systemd -name settle-restore.conf`, 0, "/srv/site/volume/upload", "!settle-restore")
}

func (v victim) corrupt(t *testing.T) {
	t.Helper()
	v.expect(t, `cd /; sh /share/data.sh third
catalogue=$(runuser -u postgres -- psql -At my-shop -c "SELECT current_setting('data_directory') || '/' || pg_relation_filepath('pg_class')")
systemctl stop mariadb 'postgresql*'
for file in "$catalogue" /var/lib/mysql/blog/notes.ibd /srv/site/app.db; do yes | head -c 65536 | dd of="$file" conv=notrunc; done
systemctl start mariadb postgresql; /usr/local/sbin/job-backup-main`, 1, "postgres-my-shop.dump", "mysql-blog.sql", "/srv/site/app.db")
	v.expect(t, "/usr/local/sbin/restore-main; "+v.restore("--yes")+"; head -qc 2 /.settle-restore-*/old/srv/site/app.db /var/lib/settle-restore/*/notes.ibd", 0,
		"INCOMPLETE", "dropdb my-shop_old_", "y\ny\n")
	v.expectData(t, "first")
}

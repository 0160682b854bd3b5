//go:build linux

package catalogue_test

import (
	"regexp"
	"strings"
	"testing"
)

// nextSecond goes before a restore, because two restores in one second would have the same id.
const nextSecond = `now=$(date +%s); timeout 60 sh -c "while [ \$(date +%s) = $now ]; do sleep 0.1; done"; `

// addBackup applies a further project with a backup of that name, so that a step has snapshots of its own.
func (v victim) addBackup(t *testing.T, name, properties string, resources ...string) project {
	t.Helper()
	p := newProject(t, v.Machine, name, "app", "app_version", "backup", "job")
	p.declare(t, append(resources, "backup: ["+name+": {repository: /var/backups/"+name+", on_root_filesystem: true, password: long-enough, "+
		"postgres: [], mysql: [], verify: false, schedule: '2199-01-01 00:00', "+properties+"}]")...)
	p.expect(t, "settle apply", 0)
	return p
}

// backUpNow makes a snapshot with the backup of addBackup, and returns the command that previews its restore.
func (p project) backUpNow(t *testing.T) string {
	t.Helper()
	name := strings.TrimPrefix(p.dir, "/share/")
	out := p.expect(t, "/usr/local/sbin/job-backup-"+name, 0)
	return "/usr/local/sbin/restore-" + name + " " + regexp.MustCompile(`snapshot (\w+) saved`).FindStringSubmatch(out)[1]
}

// findRestore returns the id in the output of a restore.
func findRestore(out string) string {
	return regexp.MustCompile(`--back (\w+)`).FindStringSubmatch(out)[1]
}

func (v victim) nameProcesses(t *testing.T) {
	t.Helper()
	v.expect(t, `mkdir /srv/open; printf '[Service]\nExecStart=true\n' >/etc/systemd/system/listed.service`, 0)
	p := v.addBackup(t, "open", "paths: /srv/open, exclude: '*.log', stop: listed")
	p.expect(t, `mkdir -p /srv/open/entered /srv/open/bound /srv/open/uploads '/var/a jail'; cp /bin/sleep /srv/open/program
mount --bind /srv/open/uploads '/var/a jail'
start() {
  printf '[Service]\nType=exec\nExecStart=%s infinity\n%s\n' "${3-sleep}" "$2" >/etc/systemd/system/$1.service
  systemctl daemon-reload; systemctl start $1
}
start ledger StandardOutput=append:/srv/open/orders
start listed StandardOutput=append:/srv/open/orders
start logger StandardOutput=append:/srv/open/excluded.log
start entered WorkingDirectory=/srv/open/entered
start bound BindPaths=/srv/open/bound:/mnt
start mapped '' /srv/open/program`, 0)
	restore := p.backUpNow(t)
	named := func(prefix string, more ...string) []string {
		return append(more, "unit ledger.service) has "+prefix+"/srv/open/orders open", "unit entered.service) has "+prefix+"/srv/open/entered as its working directory",
			"unit bound.service) has "+prefix+"/srv/open/bound open", "unit mapped.service) has "+prefix+"/srv/open/program open",
			"the bind mount /var/a jail leads to "+prefix+"/srv/open/uploads\n", "run: cd /\n", "mount it again", "!unit listed.service", "!logger")
	}
	p.expect(t, restore, 0, named("", "Stop it first", "list its unit under stop")...)
	out := p.expect(t, restore+" --yes", 0, "The data is in place", "!rm -r", "Stop or restart it", "!below /etc")
	id := findRestore(out)
	aside := "/.settle-restore-" + id
	for _, want := range named(aside + "/old") {
		if text, isUnwanted := strings.CutPrefix(want, "!"); strings.Contains(out, text) == isUnwanted {
			t.Errorf("the result contains %q is %t:\n%s", text, isUnwanted, out)
		}
	}
	const list = "/usr/local/sbin/restore-open"
	remove := "rm -r --one-file-system " + aside
	p.expect(t, list, 0, named(aside+"/old", "saved: "+aside, "--back "+id, "!"+remove)...)
	p.expect(t, "systemctl stop ledger entered bound mapped; "+list, 0, "the bind mount /var/a jail", "!(pid ", "!"+remove)
	p.expect(t, "umount '/var/a jail'; mount --bind /srv/open/uploads '/var/a jail'; systemctl start ledger entered bound mapped; "+list, 0,
		remove, "!(pid ", "!the bind mount",
		"only copy of what was written after the restore by bound.service, entered.service, ledger.service, mapped.service, the mount /var/a jail\n")
	p.expect(t, list+" --back "+id, 0, named("")...)
	p.expect(t, "mv /var/backups/open /var/backups/away; "+list+" || mv /var/backups/away /var/backups/open", 0, "repository", remove)
	p.expect(t, "umount '/var/a jail'; systemctl stop ledger listed logger entered bound mapped", 0)
	p.expect(t, "systemd-run -q --scope -u shell sh -c 'cd /srv/open/entered; "+restore+"'", 0, "unit shell.scope", "run: cd /\n", "!under stop")
	p.expect(t, nextSecond+list+" --back "+id+" --yes; "+list, 0, "empty: "+aside, "!saved: "+aside, "!only copy", remove)
	p.expect(t, remove+"; "+list, 0, restore[len("/usr/local/sbin/"):]+" --yes\n  its saved data is gone\n")
}

func (v victim) giveToRoot(t *testing.T) {
	t.Helper()
	v.expect(t, "mkdir /srv/owners /srv/own /etc/owners", 0)
	p := v.addBackup(t, "owners", "paths: [/srv/owners, /srv/own, /etc/owners]")
	p.expect(t, `useradd leaver; touch /etc/owners/file; cd /srv/owners
install -o leaver -g ana -m 6755 /dev/null a-user; install -o ana -g leaver -m 6755 /dev/null a-group
install -o ana -g ana -m 6755 /dev/null a-known; install -d -o leaver -g leaver -m 2775 many; runuser -u leaver -- sh -c 'cd many; touch $(seq 20)'`, 0)
	restore := p.backUpNow(t)
	p.expect(t, "chown leaver /srv/own", 0)
	withOwnPath := p.backUpNow(t)
	p.expect(t, "userdel leaver; "+withOwnPath+" --yes", 1, "lacks owners of the snapshot's files: the user leaver (of /srv/own)", "Nothing was changed")
	p.expect(t, restore, 0, "would give to root: /srv/owners/a-user: this machine lacks the user leaver\n", "would give to root: 3 more", "!a-known")
	p.expect(t, restore+" --yes; cd /srv/owners; stat -c '%n %U:%G %a' *", 0, "left: /etc/owners", "!in place", "!below /etc",
		"given to root: /srv/owners/a-group: this machine lacks the group leaver\n", "given to root: 3 more, which /var/lib/settle-restore/",
		"a-group ana:root 755\na-known ana:ana 6755\na-user root:ana 755\nmany root:root 775\n")

	out := p.expect(t, nextSecond+restore+" /etc/owners --yes", 0, "Reload or restart the programs")
	p.expect(t, nextSecond+"/usr/local/sbin/restore-owners --back "+findRestore(out)+" --yes", 0, "Reload or restart the programs")
}

func (v victim) renamePath(t *testing.T) {
	t.Helper()
	v.expect(t, "useradd seller; mkdir /srv/shop; touch /srv/shop/upload; sqlite3 /srv/shop/db 'CREATE TABLE a (b)'; chown -R seller /srv/shop", 0)
	p := v.addBackup(t, "renamed", "paths: /srv/shop, sqlite: /srv/shop/db")
	restore := p.backUpNow(t)
	p.expect(t, "userdel seller; mv /srv/shop /srv/store; sed -i s,/srv/shop,/srv/store,g settle.yaml; settle apply", 0)
	hints := []string{"/srv/store: the snapshot lacks it; if it was /srv/shop then", "if it was saved as /var/lib/backup-renamed/dumps/sqlite-srv-shop-db then"}
	p.expect(t, restore, 0, hints...)
	p.expect(t, restore+" /srv/store --yes", 1, "which has /srv/shop")
	p.expect(t, restore+" --yes; test -e /srv/shop/upload", 0,
		append(hints, "the snapshot has nothing for /srv/store, the database /srv/store/db.", "!in place")...)
}

func (v victim) migrateAgain(t *testing.T) {
	t.Helper()
	const (
		alert   = "alert:app#orders/migrated"
		migrate = `sqlite3 ~/db "CREATE TABLE IF NOT EXISTS orders (n); CREATE UNIQUE INDEX IF NOT EXISTS one ON orders (n)"`
	)
	v.expect(t, commitAll+"commit /srv/orders", 0)
	p := v.addBackup(t, "orders", "sqlite: /var/lib/app-orders/db",
		"app: [orders: {code: {url: /srv/orders}, command: exec sleep infinity, migrate: '"+migrate+"'}]")
	sound := p.backUpNow(t)
	p.expect(t, "settle check; sqlite3 /var/lib/app-orders/db 'DROP INDEX one; INSERT INTO orders VALUES (1), (1)'", 0)
	damaged := p.backUpNow(t)

	t.Log("the units start without an apply, as after a reboot")
	p.expect(t, damaged+" --yes; systemctl start app-orders job-backup-orders.timer; settle check", 1, alert, "orders has not been migrated since")
	t.Log("the data was at fault")
	p.expect(t, "settle apply", 1, "migrate has failed")
	p.expect(t, sound+" --yes", 0, "set its ref back", "correct any other held change first", "settle apply --again")
	p.expect(t, "settle apply", 1, "held", "!migrate has failed")
	p.expect(t, "settle apply --again; settle check", 0, "with a migration")

	t.Log("the release was at fault")
	p.expect(t, commitAll+"commit /srv/orders; settle apply; settle undo --yes; "+sound+" --yes", 0)
	before := p.Shell(t, "readlink /opt/settle-app/orders/version")
	p.expect(t, "settle apply || readlink /opt/settle-app/orders/version", 0, "held", before)
	p.expect(t, "git -C /srv/orders reset -q --hard HEAD~; settle apply", 1, "is not started during the hold", "after settle undo, or if")
	p.expect(t, "settle apply --again; settle check", 0, "with a migration")
}

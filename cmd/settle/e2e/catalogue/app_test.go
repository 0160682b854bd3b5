//go:build linux

package catalogue_test

import (
	"strings"
	"testing"
)

// commitAll defines the shell function commit, which commits all files of the directory $1.
const commitAll = `commit() {
  git init -q -b main "$1"
  git -C "$1" add .
  git -C "$1" -c user.name=ana -c user.email=ana@example.org commit -qm next --allow-empty
}
`

// The applications of these steps have no command where it does not matter, because each start takes five seconds.
func (w web) isolateBuild(t *testing.T) {
	t.Helper()
	const (
		apply = "settle apply --strict; cat /opt/settle-app/built/current/seen"
		retry = "settle apply --again --strict; cat /opt/settle-app/built/current/seen"
		kept  = "the build is kept"
	)
	declare := func(key, more string) {
		w.declare(t, `app: [built: {separate: true, code: {url: /srv/git/built}, build: 'echo "build saw $KEY,$API." >seen',`+
			` migrate: 'echo "migrate saw $KEY,$API."', environment: {KEY: `+key+"}, "+more+"}]")
	}
	declare("first", "")
	w.expect(t, commitAll+"commit /srv/git/built; "+apply, 0, "build saw first,.")
	declare("second", "")
	w.expect(t, apply, 0, kept, "build saw first,.")
	declare("second", "build_environment: {}")
	w.expect(t, apply, 0, "with a build", "!with a migration", "!{} →", "build saw ,.")
	w.expect(t, "settle undo --yes; cat /opt/settle-app/built/current/seen", 0, "build saw first,.")
	declare("second", "build_environment: {API: one}")
	w.expect(t, retry, 0, "build saw ,one.")
	declare("third", "build_environment: {API: one}")
	w.expect(t, apply, 0, "!with a build", "!"+kept)
	declare("third", "build_environment: {API: two}")
	w.expect(t, commitAll+"commit /srv/git/built; settle apply -v; cat /opt/settle-app/built/current/seen", 0,
		"build saw ,two.", "migrate saw third,.")
	declare("third", "build_environment: {API: three}")
	w.expect(t, apply, 0, "build saw ,three.")
	declare("third", "")
	w.expect(t, apply, 0, "build_environment is removed", "build saw third,.")
	w.expect(t, "settle undo --yes; cat /opt/settle-app/built/current/seen", 0, "build saw ,three.")
	declare("fourth", "build_environment: {API: three}")
	w.expect(t, retry, 0, "!"+kept)
	declare("fourth", "")
	w.expect(t, apply, 0, kept, "build saw third,.")
}

func (w web) sharePaths(t *testing.T) {
	t.Helper()
	const notes = "app: [notes-db: {code: {url: /srv/git/notes-db}, "
	w.declare(t, notes+"shared: [storage, db.sqlite3]}]")
	w.expect(t, commitAll+`mkdir -p /srv/git/notes-db/storage; echo seed | tee /srv/git/notes-db/storage/deleted >/srv/git/notes-db/example
ln -s example /srv/git/notes-db/.env
commit /srv/git/notes-db; settle apply --strict; rm /var/lib/app-notes-db/storage/deleted`, 0)

	w.declare(t, notes+"shared: [storage/], shared_files: [db.sqlite3, .env], migrate: echo rows >>db.sqlite3}]")
	w.expect(t, commitAll+`install -D /dev/null /srv/git/notes-db/storage/invoices/2027/.keep; commit /srv/git/notes-db
settle apply --strict; cd /var/lib/app-notes-db; cat db.sqlite3 .env; find storage`, 0,
		"rows\nseed\n", "storage/invoices/2027\n", "!storage/deleted")

	// Without a service, systemd does not hand the data over.
	w.expect(t, `sed -i 's/shared:/user: daemon, &/' settle.yaml; settle apply --strict
stat -c 'owner %U' /var/lib/app-notes-db/db.sqlite3`, 0, "owner daemon")

	w.declare(t, notes+"user: daemon, shared_files: [storage]}]")
	w.expect(t, "settle apply", 1, "storage is a directory: move it from shared_files to shared")
	w.expect(t, commitAll+"rm -r /srv/git/notes-db/storage; commit /srv/git/notes-db; settle apply", 1,
		"/var/lib/app-notes-db/storage is a directory: move it away")

	w.declare(t, notes+"user: daemon, shared: [storage]}]")
	w.expect(t, "settle apply --strict; settle undo --yes; cat /opt/settle-app/notes-db/current/db.sqlite3", 0,
		"shared_files is removed", "\nrows\n")
}

func (w web) reachRepositories(t *testing.T) {
	t.Helper()
	t.Log("the code is in a bare repository of another account, and the build fetches a dependency over ssh")
	w.expect(t, commitAll+`commit /srv/git/library; useradd -mp '*' forge; git clone -q --bare /srv/git/library /home/forge/code.git
ssh-keygen -qN '' -t ed25519 -f key; install -D -m 644 key.pub /home/forge/.ssh/authorized_keys; chown -R forge: /home/forge
systemctl start systemd-user-sessions # until then, only root can log in
echo "127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >known_hosts`, 0)
	w.declare(t,
		"app: [private: {separate: true, code: {url: /home/forge/code.git}, build: 'git clone -q forge@127.0.0.1:code.git library',"+
			" build_environment: {PATH: /usr/bin}, command: sleep infinity}]",
		`file:
    - defaults: {owner: private, mode: "0600", parents: true, before: app_version#private}
    - /var/lib/app-private/.ssh/id_ed25519: {source: key}
    - /var/lib/app-private/.ssh/known_hosts: {source: known_hosts}`)
	w.expect(t, "settle apply --strict; test -d /opt/settle-app/private/current/library/.git", 0, "!no such identity")

	t.Log("git is away")
	w.expect(t, "mv /home/forge/code.git /home/forge/away; settle apply", 1, "ask /home/forge/code.git", "!was started")
	w.expect(t, "systemctl stop app-private; settle apply", 1, "ask /home/forge/code.git", "app-private.service was started")
	w.expect(t, "systemctl is-active app-private; mv /home/forge/away /home/forge/code.git; settle apply --strict --detailed-exitcode", 0)

	t.Log("the hold of an undone release outlasts an apply while git is away")
	w.expect(t, `sed -i 's/sleep infinity/sleep 9999/' settle.yaml; settle apply --strict; settle undo --yes
systemctl stop app-private; mv /home/forge/code.git /home/forge/away; settle apply || mv /home/forge/away /home/forge/code.git`, 0,
		"held since settle undo", "service#app-private was down, and was started with the version that the host has")
	w.expect(t, "systemctl status app-private", 0, "sleep infinity", "!sleep 9999")
	w.expect(t, "settle apply", 1, "held since settle undo")

	w.expect(t, "sed -i 's/, command: sleep 9999//' settle.yaml; settle apply --again", 0, "app-private.service cannot run without command")
}

func (w web) passPatience(t *testing.T) {
	t.Helper()
	w.declare(t, "app: [slow: {command: a, port: 8103, patience: 7m}]")
	w.expect(t, "settle render", 0, `patience: "7m"`)
}

func (w web) deployPHP(t *testing.T) {
	t.Helper()
	example := strings.Replace(readExample(t, "sites.md", "To deploy the code from git"), "root:", "https: false\n          root:", 1)
	w.save(t, "settle.yaml", "name: web\nprune: true\nresources:\n"+example)
	w.save(t, "slow.php", `<?php touch("../storage/began"); while (!file_exists("/run/may-end")) { usleep(50000); } echo "ended";`)
	const (
		ask     = "curl -s http://blog.example.org"
		release = commitAll + `release() { echo "<?php $1" >/srv/git/blog.git/public/index.php; commit /srv/git/blog.git; }
`
	)
	w.expect(t, release+`install -D -m 644 slow.php /srv/git/blog.git/public/slow.php; release 'echo "first", "page";'
settle apply --strict; `+ask, 0, "firstpage", "!app-blog.service")
	w.expect(t, release+"release 'echo ('; settle apply || "+ask, 0, "answers passes again", "firstpage")

	// The request ends only after php-fpm has begun its reload. With 0 seconds, the script waits for no pause.
	w.expect(t, release+`release 'echo "second", "page";'; settle apply --strict; `+ask+`
systemctl show -p ExecReload 'php*-fpm.service'
`+ask+`/slow.php >answer &
timeout 60 sh -c 'until [ -e /var/lib/app-blog/storage/began ]; do sleep 0.1; done'
truncate -s 0 /var/log/php*-fpm.log
/usr/local/lib/settle-reload-php "$(cat /run/php/php*-fpm.pid)" 0
timeout 60 sh -c 'until grep -q "Reloading in progress" /var/log/php*-fpm.log; do sleep 0.1; done'
touch /run/may-end; wait; cat answer`, 0, "secondpage", "settle-reload-php", "ended")
}

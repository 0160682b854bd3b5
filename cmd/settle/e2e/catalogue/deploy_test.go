//go:build linux

package catalogue_test

import (
	"strings"
	"testing"
)

// readExample returns the first block of YAML after a text of a page.
func readExample(t *testing.T, name, after string) string {
	t.Helper()
	_, rest, _ := strings.Cut(readGuide(t, name), after)
	_, rest, _ = strings.Cut(rest, "```yaml\n")
	block, _, isThere := strings.Cut(rest, "```")
	if !isThere {
		t.Fatalf("%s has no YAML after %q", name, after)
	}
	return block
}

func (w web) extendGuide(t *testing.T) {
	t.Helper()
	const query = "runuser -u postgres -- psql -Atc "
	w.guide.save(t, "worker", readExample(t, "application.md", "## Workers"))
	w.guide.save(t, "pins", readExample(t, "rollback.md", "`pins` lists"))
	w.guide.expect(t, "cp shop.yaml first; cat worker >>shop.yaml; settle apply --strict; cat /var/lib/app-shop/media/worker", 0, "v1")
	// The health page does not ask the database, so only the role postgres notices the former password.
	w.guide.expect(t, `settle secret set shop-secrets.yaml.age database_password --generate --force
sed -i 's/migrate: /&false; /' shop.yaml; settle apply`, 1, "the running version of shop cannot log in", "applications passes again")
	w.guide.expect(t, "sed -i 's/migrate: false; /migrate: /' shop.yaml; settle apply --again --strict", 0, "postgres_role#shop ")
	w.guide.save(t, "uploads", readExample(t, "sites.md", "## Uploads"))
	w.guide.expect(t, `sed -i 's|{proxy:|{config: "location /media/ { alias ${output.app.shop.data}/media/; }", proxy:|' shop.yaml; cat uploads >>shop.yaml
settle apply --strict; curl -sf --retry 5 --retry-all-errors https://shop.example.org/media/worker`, 0, "\nv1")
	w.guide.expect(t, query+`'CREATE TABLE orders (note text)' shop; cat pins >>shop.yaml; sed -i 's/ref: v1/ref: v2/' shop.yaml
settle apply --strict; cat /var/lib/app-shop/media/worker`, 0, "\nv2", "!with a build")
	w.guide.expect(t, "settle undo --yes", 1, "exec#drop-column has run, and pins it")
	w.guide.expect(t, "cd /; "+query+`"SELECT string_agg(version, ' ') FROM migrated" shop`, 0, "v1 v2 v3\n")
	w.guide.expect(t, "mv first shop.yaml; settle apply; rm worker uploads pins", 0)
}

// Each failure before the switch leaves the process, its code and its environment alone.
func (w web) failReleases(t *testing.T) {
	t.Helper()
	const commit = `commit() { echo "$1" >/srv/git/wiki/build; echo "$2" >/srv/git/wiki/migrate; git -C /srv/git/wiki add .
git -C /srv/git/wiki -c user.name=ana -c user.email=ana@example.org commit -qm "$1 $2"; }
`
	const show = "systemctl show -p MainPID app-wiki; cd /opt/settle-app/wiki; cat version/environment current/build"
	declare := func(text, more string) {
		w.declare(t, `app: [wiki: {code: {url: /srv/git/wiki}, command: exec sleep infinity, build: sh build, migrate: "echo >>~/runs; sh migrate",`+
			" environment: {TEXT: "+text+"}, "+more+"}]")
	}
	declare("first", "")
	w.expect(t, commit+"git init -q -b main /srv/git/wiki; commit true true; settle apply --strict", 0)
	before := w.Shell(t, show)
	declare("first", "shared: [a, a/b]")
	w.expect(t, "settle apply", 1, "below another shared path")
	declare("first", "shared: [a], user: daemon")
	w.expect(t, "settle apply", 1, "change user in an apply of its own")
	w.expect(t, `git -C /srv/git/wiki tag main; sed -i 's|/wiki}|/wiki, ref: main}|' settle.yaml; settle apply || git -C /srv/git/wiki tag -d main`, 0, "both a branch and a tag")
	declare("second", "")
	w.expect(t, commit+"commit 'exit 3' true; settle apply", 1, "build has failed (exit 3)", "remains the running version", "!owed")
	w.expect(t, "set -- /opt/settle-app/wiki/commits/*; echo $# directory", 0, "1 directory") // the failed build has left nothing
	w.expect(t, commit+`cd /srv/git/wiki; echo 'large filter=lfs' >.gitattributes; echo 'version https://git-lfs.github.com/spec/v1' >large; cd -
commit true true; settle apply || rm /srv/git/wiki/large`, 0, "large is stored in Git LFS")
	w.expect(t, commit+"commit : 'test -e ~/ready'; settle apply", 1, "migrate has failed", "is now held")
	w.expect(t, "settle apply || settle status || wc -l </var/lib/app-wiki/runs", 0, "held: app_version#wiki has failed", "and is held", "\n2\n")
	if after := w.Shell(t, show); after != before {
		t.Errorf("after the failures:\n%s\nbefore:\n%s", after, before)
	}
	// During the hold, a stopped program is started, unless it awaits the migration of a restored database.
	w.expect(t, `systemctl stop app-wiki; mkdir -p /var/lib/settle-restore; touch /var/lib/settle-restore/loaded
settle apply || rm /var/lib/settle-restore/loaded; systemctl is-active app-wiki`, 3, "is not started during the hold", "restored database", "revert the held change")
	w.expect(t, "settle plan || systemctl is-active app-wiki", 3, "service#app-wiki is down; an apply")
	// The hold outlasts an edit elsewhere while git is away.
	w.expect(t, `mv /srv/git/wiki /srv/git/gone; echo '# edited' >>settle.yaml
settle apply || mv /srv/git/gone /srv/git/wiki
systemctl is-active app-wiki; cat /opt/settle-app/wiki/version/environment`, 0, "was started with the version that the host has", "\nactive\n", `TEXT="first"`)
	w.expect(t, "settle apply || wc -l </var/lib/app-wiki/runs", 0, "!migrate has failed", "!was started", "\n2\n")
	w.expect(t, commit+"commit ': 2' true; settle plan --out plan.json; commit ': 3' true; settle apply --plan plan.json", 69)

	// A push during the build is work for the next apply.
	w.expect(t, commit+`commit 'touch ~/building; until [ -e ~/pushed ]; do sleep 0.1; done' true
{ timeout 60 sh -c 'until [ -e /var/lib/app-wiki/building ]; do sleep 0.1; done'; commit ': 4' true; touch /var/lib/app-wiki/pushed; } &
settle apply --strict; `+show, 0, `TEXT="second"`, "touch ~/building")
	w.expect(t, "mv /srv/git/wiki /srv/git/gone; settle undo --yes; "+show, 0, `TEXT="first"`, "\ntrue\n", "not undone: app#wiki: the migration")

	// After settle undo, a new commit on the branch needs --again.
	w.expect(t, commit+`mv /srv/git/gone /srv/git/wiki; commit ': fix' true; settle apply`, 1, "held since settle undo", "!with a build")
	w.expect(t, "settle apply --again; "+show, 0, "ends, because --again was given", ": fix")

	// Only the last five builds stay. Another build of a commit repeats no migration.
	w.expect(t, commit+`for n in 5 6 7 8; do commit ": $n" true; settle apply -q --only app_version#wiki; done
rm /var/lib/app-wiki/runs; sed -i 's/sh build/sh -e build/' settle.yaml; settle apply; test ! -e /var/lib/app-wiki/runs; ls /opt/settle-app/wiki/commits | wc -l
rm -r /opt/settle-app/wiki/migrated; settle apply; test -e /var/lib/app-wiki/runs`, 0, "with a build", "\n5\n", "with a migration")
}

// The first restart finds its port taken. systemd's second try succeeds.
func (w web) swapPorts(t *testing.T) {
	t.Helper()
	declare := func(first, second string) {
		const command = "separate: true, command: 'exec python3 -m http.server --bind 127.0.0.1 $PORT', port: "
		w.declare(t, "app: [left: {"+command+first+"}, right: {"+command+second+"}]")
	}
	declare("8101", "8102")
	// A service counts only once it has run for ten seconds.
	w.expect(t, `settle apply --strict
timeout 60 sh -c 'until [ "$(ps -o etimes= -p "$(systemctl show --value -p MainPID app-left)")" -gt 10 ]; do sleep 0.5; done'`, 0)
	declare("8102", "8101")
	w.expect(t, "settle apply", 1, "its manager has started it again with the new configuration", "!undo of")
	w.expect(t, "settle apply --strict", 0)

	w.declare(t, "file: [/etc/left.conf: {content: new}]", "exec: [migrate: {command: 'false', require: file#/etc/left.conf}]",
		"service: [app-left: {subscribe: file#/etc/left.conf, require: exec#migrate}]")
	w.expect(t, "settle apply", 1, "because exec#migrate has failed; its next start, as after a reboot, takes the new file#/etc/left.conf")
}

func (w web) servePHP(t *testing.T) {
	t.Helper()
	example := strings.Replace(readExample(t, "sites.md", "## PHP"), "root:", "https: false\n          root:", 1)
	w.save(t, "settle.yaml", "name: web\nprune: true\nresources:\n"+example)
	const ask = "curl -s http://blog.example.org"
	w.expect(t, `mkdir blog; echo '<?php echo exec("id -un"), " ", $_SERVER["REQUEST_URI"];' >blog/index.php
settle apply --strict; `+ask+"/a/b; "+ask+"/missing.php", 0, "blog /a/b", "404 Not Found")
	w.expect(t, "install -d -o blog /srv/blog/uploads; cp blog/index.php /srv/blog/uploads/a.php; "+
		ask+"/uploads/a.php -w '%{http_code}'; rm -r /srv/blog/uploads", 0, "403", "!blog /")
	w.expect(t, `mkdir blog/admin; cp blog/index.php blog/admin; cp blog/index.php blog/closed.php; cp blog/index.php blog/admin/other.php
echo '          config: location ~ closed { return 410; } location ^~ /admin/ { location = /admin/index.php { include snippets/php-blog.example.org.conf; } }' >>settle.yaml
settle apply --strict; `+ask+"/admin/index.php; "+ask+"/closed.php; "+ask+"/admin/other.php", 0, "blog /admin/index.php", "410 Gone", "404 Not Found", "!<?php")
	w.expect(t, `mv /srv/blog /srv/first; mkdir /srv/second; echo '<?php echo "second";' >/srv/second/index.php; ln -s first /srv/blog
`+ask+"; ln -sfn second /srv/blog; "+ask+"; rm /srv/blog; mv /srv/first /srv/blog", 0, "blog /second")
	w.expect(t, "echo opcache.validate_timestamps=0 | tee -a /etc/php/*/fpm/php.ini; systemctl restart 'php*-fpm.service'; sed -i 's/{reload_on: [^}]*}/{}/' settle.yaml", 0)
	w.expect(t, "echo '<?php echo (' >blog/index.php; settle apply || "+ask, 0, "answers passes again", "blog /")
}

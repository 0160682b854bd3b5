//go:build linux

package catalogue_test

import (
	"flag"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

var spareRoots = flag.String("spare", "", "release gunicorn under HTTPS traffic on Debian 13, and keep its minimal root in this directory")

// TestSpareVariants has the rarer cases of spare_port, with gunicorn behind HTTPS on Debian 13.
// Each step begins with the machine as the step before has left it.
func TestSpareVariants(t *testing.T) {
	if *spareRoots == "" {
		t.Skip("takes minutes: give -spare a directory")
	}
	machine.Require(t)
	s := startGunicornHost(t)
	s.runSteps(t, []spareStep{
		{"good release", s.releaseWell},
		{"own location", s.restartBehindOwnLocation},
		{"fails only as the main unit", s.failAsMain},
		{"the spare is the only working copy", s.breakMainByHand},
		{"restart during a restart", s.interruptHandBack},
		{"taken spare port", s.takeSparePort},
		{"killed trial", s.killTrial},
		{"reboot", s.rebootDuringRestart},
		{"urgent fix", s.fixBrokenVersion},
		{"new files", s.releaseWithFiles},
		{"ports", s.changePorts},
		{"worker", s.rejectWorkerEnvironment},
		{"password", s.rotatePassword},
		{"restart with a database", s.restartWithDatabase},
		{"slow start without a spare", s.crashWithoutSpare},
	})
}

func startGunicornHost(t *testing.T) spareHost {
	t.Helper()
	s := spareHost{newProject(t, machine.StartFrom(t, makeMinimalRoot(t, *spareRoots, "trixie")), "shop"), "https://shop.example.org/"}
	s.Shell(t, "cp /share/settle /usr/bin/settle; sh "+s.share(t, "testdata/minimal/server.sh"))
	s.Install(t, "gunicorn")
	s.Download(t, "nginx ufw")
	s.expect(t, `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=shop.example.org -addext subjectAltName=DNS:shop.example.org \
  -keyout /etc/ssl/shop.key -out /etc/ssl/shop.pem`, 0)
	s.followGuide(t, "certificate: /etc/ssl/shop.pem", "key: /etc/ssl/shop.key", "patience: 10s")
	s.expect(t, `sed -i -e 's|{file: dist/shop}|{file: dist/shop, name: shop.py}\n          patience: 10s|' \
  -e 's|command: .*|command: gunicorn --preload --threads 8 --bind 127.0.0.1:$PORT shop:application|' settle.yaml; settle apply --strict`, 0)
	return s
}

func (s spareHost) restartBehindOwnLocation(t *testing.T) {
	t.Helper()
	s.save(t, "config", readExample(t, "releases.md", "## Your own `proxy_pass`"))
	s.expect(t, "cat config >>settle.yaml; settle apply --strict", 0, "!restarted")
	s.url += "api/"
	s.underTraffic(t, func() { s.expect(t, "systemctl restart app-shop; systemctl restart app-shop", 0) }, "v2")
	s.expectOnlyMain(t, "v2")
}

func (s spareHost) failAsMain(t *testing.T) {
	t.Helper()
	for _, version := range []string{"broken-on-8000", "crashing-on-8000"} {
		s.underTraffic(t, func() { s.expect(t, spareTools+"build "+version+"; settle apply", 1, "now held: app_version#shop") }, version, "v2")
		s.expectOnlyMain(t, "v2")
	}
	s.expect(t, spareTools+"build v2; settle apply", 0, "!restarted")
}

// dropIn defines the shell function "override UNIT COMMAND". Without COMMAND, the unit runs the application again.
const dropIn = `override() {
  mkdir -p /run/systemd/system/$1.service.d; rm -f /run/systemd/system/$1.service.d/test.conf
  [ -z "$2" ] || printf '[Service]\nExecStart=\nExecStart=%s\n' "$2" >/run/systemd/system/$1.service.d/test.conf
  systemctl daemon-reload
}
`

func (s spareHost) breakMainByHand(t *testing.T) {
	t.Helper()
	const breakMain = spareTools + dropIn + "override app-shop /bin/false; systemctl restart app-shop || :\n"
	const showSpare = "systemctl show -p InvocationID,ActiveState app-shop.spare"
	s.underTraffic(t, func() {
		s.expect(t, breakMain+"settle check", 1, "the spare of shop has the requests")
		before := s.expect(t, showSpare, 0, "=active")
		s.expect(t, "systemctl restart app-shop || :; "+showSpare, 0, before)
		s.expect(t, spareTools+dropIn+`override app-shop; await '! systemctl show -p MainPID app-shop.spare | grep -qv =0'`, 0)
	}, "v2")

	t.Log("a stop between two crashes also stops the spare")
	s.expect(t, breakMain+`test -e $flag; systemctl stop app-shop; await "! test -e $flag"; override app-shop; settle apply; settle check`, 0)
	t.Log("a plain stop starts no spare")
	s.expect(t, "since=$(date +%s.%6N); systemctl stop app-shop; journalctl --sync; journalctl -q --since @$since -u app-shop.spare; settle apply", 0, "!(spare)")
}

// interruptHandBack restarts again while the spare drains. The second restart stops the spare only if the spare has served during it.
func (s spareHost) interruptHandBack(t *testing.T) {
	t.Helper()
	s.expect(t, spareTools+`systemctl restart --no-block app-shop; await "test -e $flag"; await "! test -e $flag"; systemctl restart app-shop`, 0)
	s.expectOnlyMain(t, "v2")
}

func (s spareHost) takeSparePort(t *testing.T) {
	t.Helper()
	s.expect(t, spareTools+`systemd-run -q --unit stranger -E PORT=8100 python3 /share/shop.py; await 'ss -Hltn | grep -q :8100'
systemctl restart app-shop; await 'curl -fs --noproxy "*" http://127.0.0.1:8000/'; journalctl --sync; journalctl -q -u app-shop --grep 'without a spare'`, 0)
	s.expect(t, spareTools+"build v3; settle apply", 1, "Address already in use", "is now held")
	s.expect(t, spareTools+"systemctl stop stranger; build v2; settle apply", 0)
	s.expectOnlyMain(t, "v2")
}

func (s spareHost) killTrial(t *testing.T) {
	t.Helper()
	s.underTraffic(t, func() {
		s.expect(t, spareTools+`build v3; systemd-run -q --collect --same-dir --unit release -E HOME settle apply
await 'systemctl is-active -q app-shop.spare'; systemctl kill -s KILL release
await 'systemctl show -p ActiveState app-shop.spare | grep -q =inactive'`, 0)
	}, "v2")
	s.underTraffic(t, func() { s.expect(t, "settle apply", 0, "restarted") }, "v2", "v3")
}

func (s spareHost) rebootDuringRestart(t *testing.T) {
	t.Helper()
	s.Run(t, "sh", "-c", spareTools+`systemctl restart --no-block app-shop; await "test -e $flag"; systemctl reboot`)
	s.BootAgain(t)
	s.expect(t, spareTools+`systemctl start multi-user.target; await 'curl -fs --noproxy "*" --cacert /etc/ssl/shop.pem `+s.url+`'`, 0, "v3")
	s.expectOnlyMain(t, "v3")
	s.underTraffic(t, func() { s.expect(t, "systemctl restart app-shop", 0) }, "v3")
}

// fixBrokenVersion deploys a version that would fail its trial, in place of a version that is down.
func (s spareHost) fixBrokenVersion(t *testing.T) {
	t.Helper()
	s.expect(t, spareTools+dropIn+`systemctl stop app-shop; override app-shop '/bin/sleep infinity'; systemctl start app-shop; override app-shop
build crashing-on-8100; settle apply`, 0, "restarted", "note: ", "was not tried on the spare port")
	s.expectOnlyMain(t, "crashing-on-8100")
	s.expect(t, spareTools+"build v4; settle apply", 0)
}

// releaseWithFiles declares, below the application, a file and a directory without which the new version cannot start.
func (s spareHost) releaseWithFiles(t *testing.T) {
	t.Helper()
	s.expect(t, `sed -i 's|command: |restart_on: file#conf\n          writable: /srv/uploads\n          command: cat /etc/shop.conf; |' settle.yaml
echo '  - file: [conf: {path: /etc/shop.conf, content: a, mode: "0644"}, /srv/uploads: {ensure: directory, owner: shop}]' >>settle.yaml
settle apply --strict`, 0, "restarted", "!not tried")

	s.save(t, "validated", readExample(t, "releases.md", "## Configuration files"))
	s.expect(t, `cat validated >>settle.yaml; sed -i 's|file#conf|[&, file#/etc/shop.json]|' settle.yaml; settle apply --strict`, 0, "restarted")
	s.expect(t, `sed -i.old 's/"EUR"/&,/' settle.yaml; settle apply || mv settle.yaml.old settle.yaml`, 0, "validate", "!restarted")
}

func (s spareHost) changePorts(t *testing.T) {
	t.Helper()
	for _, edit := range []string{
		"s/ port: 8000/ port: 8100/; s/spare_port: 8100/spare_port: 8000/",
		"s/ port: 8100/ port: 8001/",
		"s/spare_port: 8000/# spare_port: 8101/",
		"s/# spare_port/spare_port/",
	} {
		s.expect(t, "sed -i '"+edit+"' settle.yaml; settle apply --strict; settle apply --strict --detailed-exitcode; settle check", 0)
	}
	s.expect(t, "ls /etc/nginx/snippets", 0, "spare-8001.conf", "!spare-8000.conf", "!spare-8100.conf")
	s.underTraffic(t, func() { s.expect(t, "systemctl restart app-shop", 0) }, "v4")
}

// declareShop replaces the manifest. The application has the further properties, and follows the resources.
func (s spareHost) declareShop(t *testing.T, properties string, resources ...string) {
	t.Helper()
	s.declare(t, append(resources, "app: [shop: {code: {file: dist/shop}, command: ./shop, port: 8000, patience: 15s, "+properties+"}]")...)
}

func (s spareHost) rejectWorkerEnvironment(t *testing.T) {
	t.Helper()
	s.declareShop(t, "spare_port: 8100",
		"app: [worker: {command: 'echo first; sleep infinity', cwd: /opt/settle-app/shop/current, environment: {TEXT: first}}]")
	s.expect(t, "settle apply", 0)
	s.expect(t, spareTools+"build crashing; sed -i s/first/second/g settle.yaml; settle apply", 1, "failed on the spare port")
	s.expect(t, "cat /etc/default/app-worker /etc/systemd/system/app-worker.service", 0, "first", "!second")
}

// rotatePassword breaks the running version in the middle of a run, as a new password of its database does.
func (s spareHost) rotatePassword(t *testing.T) {
	t.Helper()
	s.declareShop(t, "spare_port: 8100, environment: {PASSWORD: first}, require: file#/etc/shop.password",
		"file: [/etc/shop.password: {content: first, mode: '0644'}]")
	s.expect(t, spareTools+"build v5; settle apply", 0)
	s.expect(t, spareTools+"build crashing; sed -i s/first/second/g settle.yaml; settle apply", 1,
		"failed on the spare port", "answers passes again", "!not tried")
	s.expectOnlyMain(t, "v5")
	s.expect(t, spareTools+"build v6; settle apply", 0, "!not tried")
	s.expectOnlyMain(t, "v6")
}

func (s spareHost) restartWithDatabase(t *testing.T) {
	t.Helper()
	s.expect(t, `cd /run/systemd/system; printf '[Service]\nExecStart=/bin/sleep infinity\n' >database.service
for unit in app-shop app-shop.spare; do
  printf '[Unit]\nWants=database.service\nAfter=database.service\n' | install -Dm 644 /dev/stdin $unit.service.d/database.conf
done
systemctl daemon-reload; systemctl start database; timeout 100 systemctl restart app-shop database`, 0)
	s.expectOnlyMain(t, "v6")
}

func (s spareHost) crashWithoutSpare(t *testing.T) {
	t.Helper()
	s.declareShop(t, "")
	s.expect(t, "settle apply", 0)
	s.expect(t, spareTools+"build short-lived; settle apply", 1, "check:app#shop/runs", "now held: app_version#shop")
	s.expectOnlyMain(t, "v6")
}

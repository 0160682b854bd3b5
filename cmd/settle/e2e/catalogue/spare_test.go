//go:build linux

package catalogue_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// TestSpare releases the application of releases.md under traffic, and loses no request.
// Each step begins with the machine as the step before has left it.
func TestSpare(t *testing.T) {
	t.Parallel()
	s := spareHost{newProject(t, boot(t, "python3 nginx ufw curl ca-certificates"), "shop"), "http://shop.example.org/"}
	s.followGuide(t, "https: false")
	s.runSteps(t, []spareStep{
		{"good release", s.releaseWell},
		{"bad releases", s.releaseBadly},
		{"killed settle", s.killDuringRestart},
		{"undo", s.undoRelease},
	})
}

// spareHost is a server with the project of releases.md.
type spareHost struct {
	project
	url string // of the site
}

type spareStep struct {
	name string
	run  func(*testing.T)
}

// spareTools defines the shell functions "build VERSION" and "await CONDITION", and the path of the spare's flag.
const spareTools = `build() { mkdir -p dist; sed "s/^VERSION = .*/VERSION = '$1'/" /share/shop.py >dist/shop; }
await() { timeout 180 sh -c "until $1; do sleep 0.1; done"; }
flag=/run/app-shop.spare/serving-8000-8100
`

func (s spareHost) runSteps(t *testing.T, steps []spareStep) {
	t.Helper()
	for _, step := range steps {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

// followGuide deploys v1. properties are further lines for the site.
func (s spareHost) followGuide(t *testing.T, properties ...string) {
	t.Helper()
	s.share(t, "testdata/spare/shop.py")
	s.share(t, "testdata/spare/traffic.py")
	s.expect(t, spareTools+"build v1; echo 127.0.0.1 shop.example.org >>/etc/hosts", 0)
	const proxy = "proxy: ${output.app.shop.url}"
	s.follow(t, strings.Replace(readGuide(t, "releases.md"), proxy, strings.Join(append([]string{proxy}, properties...), "\n          "), 1), nil)
}

// underTraffic runs work while requests reach the site. Each request has to succeed, and exactly the versions have to answer.
func (s spareHost) underTraffic(t *testing.T, work func(), versions ...string) {
	t.Helper()
	s.expect(t, spareTools+`rm -f /run/traffic
systemd-run -q --unit traffic -p StandardOutput=append:/run/traffic python3 /share/traffic.py `+s.url+` /etc/ssl/shop.pem
await 'grep -qs POST /run/traffic'`, 0)
	work()
	lines := strings.Split(strings.TrimSpace(s.expect(t, "systemctl is-active -q traffic; systemctl stop traffic; cat /run/traffic", 0)), "\n")
	answered := map[string]bool{}
	for _, line := range lines {
		_, version, isGood := strings.Cut(line, " 200 ")
		if !isGood {
			t.Errorf("a request has failed: %s", line)
			continue
		}
		answered[version] = true
	}
	t.Logf("%d requests", len(lines))
	if got := slices.Sorted(maps.Keys(answered)); !slices.Equal(got, versions) {
		t.Errorf("the versions %q have answered, want %q", got, versions)
	}
}

// expectOnlyMain tests that the main unit serves a version, and that no spare is left, not even a failed one.
func (s spareHost) expectOnlyMain(t *testing.T, version string) {
	t.Helper()
	s.expect(t, "curl -fsS --noproxy '*' http://127.0.0.1:8000/; systemctl show -p ActiveState app-shop.spare", 0, version+"ActiveState=inactive")
}

func (s spareHost) releaseWell(t *testing.T) {
	t.Helper()
	s.underTraffic(t, func() { s.expect(t, spareTools+"build v2; settle apply --strict", 0, "restarted") }, "v1", "v2")
	s.expectOnlyMain(t, "v2")
}

func (s spareHost) releaseBadly(t *testing.T) {
	t.Helper()
	const rejected = "the new version has failed on the spare port"
	s.underTraffic(t, func() {
		s.expect(t, spareTools+"build short-lived; settle apply", 1, rejected, "no module named payments", "is now held", "!restarted")
		s.expect(t, "settle apply", 1, "held: app_version#shop", "!no module named payments")
		t.Log("a release also gets its trial if the running version lacks the new health path")
		s.expect(t, spareTools+`build broken; sed -i.old 's|health: .*|health: /up\n          patience: 8s|' settle.yaml; settle apply`, 1,
			rejected, "8100/up answers with status 500, after a patience of 8s", "!restarted")
	}, "v2")
	s.expectOnlyMain(t, "v2")
	s.expect(t, "mv settle.yaml.old settle.yaml; ls /opt/settle-app/shop/commits/*/used | wc -l", 0, "2")
}

func (s spareHost) killDuringRestart(t *testing.T) {
	t.Helper()
	s.underTraffic(t, func() {
		s.expect(t, spareTools+`build v3; systemd-run -q --collect --same-dir --unit release -E HOME settle apply
await "test -e $flag"; systemctl kill -s KILL release
await 'test -z "$(systemctl list-jobs --no-legend app-shop.service)"'`, 0)
	}, "v2", "v3")
	s.expectOnlyMain(t, "v3")
}

// undoRelease rolls back from v3 to v2. The undo also restores shop.spare.json, which a rejected release left with the
// health path /up. v2 has no such route, so the restart must use v2's own health path.
func (s spareHost) undoRelease(t *testing.T) {
	t.Helper()
	s.underTraffic(t, func() { s.expect(t, "settle undo --yes", 0, "restarted") }, "v2", "v3")
	s.expectOnlyMain(t, "v2")
}

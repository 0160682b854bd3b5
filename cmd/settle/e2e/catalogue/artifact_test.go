//go:build linux

package catalogue_test

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestArtifacts has the usual cases of code.file and settle-app, and the update of the roles.
// Each step begins with the machine as the step before has left it.
func TestArtifacts(t *testing.T) {
	t.Parallel()
	p := startArtifactHost(t)
	if t.Run("artifacts.md", p.followArtifactGuide) {
		t.Run("releases", p.releaseArtifacts)
		t.Run("settle-app", p.runInApplication)
	}
	t.Run("roles of 0.7", newProject(t, p.Machine, "updated").updateAppRoles)
}

// startArtifactHost returns an empty project on a machine that is also its host staging.example.org.
func startArtifactHost(t *testing.T) project {
	t.Helper()
	p := newProject(t, boot(t, "openssh-server sudo dbus git make curl python3 iproute2"), "shop")
	p.expect(t, `echo 127.0.0.1 staging.example.org >>/etc/hosts; echo 'noproxy = *' >~/.curlrc
mkdir -p /root/.ssh; mount -t tmpfs -o mode=700 none /root/.ssh
printf 'StrictHostKeyChecking accept-new\nLogLevel error\nKexAlgorithms curve25519-sha256\n' >/root/.ssh/config
ssh-keygen -qN '' -t ed25519 -f /root/.ssh/id_ed25519; cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
ln -s /usr/local/sbin/settle-app /usr/bin # the PATH of a test lacks /usr/local
systemctl start ssh dbus`, 0)
	return p
}

// webProgram answers with the files of its directory.
const webProgram = "#!/bin/sh\nexec python3 -m http.server --bind 127.0.0.1 $PORT\n"

func (p project) followArtifactGuide(t *testing.T) {
	t.Helper()
	p.save(t, "Makefile", "all:\n\tinstall -D -t build shop version\ntest:\n\tsh -n shop\n")
	p.save(t, "shop", webProgram)
	p.save(t, "version", "first\n")
	p.save(t, ".gitignore", "build\ndist\n")
	p.follow(t, readGuide(t, "artifacts.md"), func(command string) {
		if strings.Contains(command, "git archive") {
			p.expect(t, commitAll+"commit .", 0)
		}
	})
}

func (p project) releaseArtifacts(t *testing.T) {
	t.Helper()
	const (
		build = "build() { rm -rf build; echo $1 >version; settle apply -q --no-state build.yaml; }\n"
		apply = "settle apply --limit staging"
		ask   = "curl -fsS http://127.0.0.1:8000/version"
		held  = "app_version#shop would repeat"
	)
	shorten := func(script string) string { return p.expect(t, script+"; sha256sum dist/shop.tar.gz", 0)[:7] }
	first := shorten(build + "umask 077; build first") // the same files give the deployed checksum
	second := shorten(build + "build second")
	p.expect(t, "echo '          patience: 3s' >>settle.yaml; settle plan --limit staging --out /root/plan.json", 0,
		"artifact "+first+" → "+second+" (shop.tar.gz)")
	p.expect(t, build+"build swapped; "+apply+" --plan /root/plan.json", 69)
	p.expect(t, ask, 0, "first")
	p.expect(t, build+"build second; "+apply+" --strict --plan /root/plan.json; "+ask, 0, "\nsecond\n")

	p.expect(t, build+"echo 'exec sleep infinity' >shop; build third; "+apply, 1, "check:app#shop/answers passes again")
	p.expect(t, ask+"; settle-app shop --releases", 0, "second\nundone ", "\nrunning ", "\nkept ", "sha256:"+first)
	t.Log("neither a missing file nor another checkout ends the hold")
	p.expect(t, "cp -a . /root/colleague; rm -r dist; "+apply, 1, held, "!ends, because")
	p.expect(t, "cd /root/colleague; "+apply, 1, held, "!ends, because")
	p.expect(t, build+"git checkout -q shop; build second; "+apply, 0, "ends, because", "!restarted")

	p.expect(t, "rm -r dist; useradd leaver; echo '  - user: [leaver: {ensure: absent}]' >>settle.yaml; "+apply+"; ! id leaver", 0,
		"warning: ", "dist/shop.tar.gz is missing, so the deployed artifact "+second+" stays", "!restarted")
}

func (p project) runInApplication(t *testing.T) {
	t.Helper()
	p.expect(t, "settle-app shop sh -c 'echo $(id -un) $HOME $PORT $(cat version); touch ~/written'", 0, "shop /var/lib/app-shop 8000 second\n")
	p.expect(t, "install -d -m 777 /srv/open; settle-app shop touch /srv/open/file", 1, "Read-only file system")
	p.expect(t, `settle-app shop printf '[%s]' 'a  b' '$PORT' '${PORT}' '$$' '100%' '%h' '' ';' '\n' -x`, 0,
		`[a  b][$PORT][${PORT}][$$][100%][%h][][;][\n][-x]`)
	p.expect(t, "echo piped | settle-app shop sh -c 'cat; echo error >&2; exit 7' 2>/dev/null", 7, "piped\n", "!error")
	p.expect(t, "settle-app shop sh -c 'kill $$'", 143)
	p.expect(t, "settle-app shop ./missing", 127, "./missing")
	// Type only after the prompt: systemd discards input that arrives before it has set up the terminal.
	p.expect(t, `rm -f /tmp/screen; { timeout 120 sh -c 'until grep -qs name: /tmp/screen; do sleep 0.1; done'; echo ana; } |
timeout 120 ssh -tt staging.example.org "settle-app shop sh -c 'test -t 0 && echo name: && read name && echo hello \$name; exit 3'" >/tmp/screen || code=$?
cat /tmp/screen; exit $code`, 3, "hello ana")
	p.expect(t, "settle-app shop", 64, "usage: ")
	p.expect(t, "settle-app other true", 69, "no application other")
	p.expect(t, "runuser -u shop settle-app shop true", 77, "use sudo")
	p.expect(t, "systemctl stop app-shop; settle-app shop cat version; systemctl is-active app-shop", 3, "second\ninactive")
}

// updateAppRoles deploys from git with the roles of 0.7. One application runs, and the first migration of another is held.
func (p project) updateAppRoles(t *testing.T) {
	t.Helper()
	released, err := zip.OpenReader("../../../../manifests/catalogue/released/0.7.0.zip")
	if err != nil {
		t.Fatal(err)
	}
	defer released.Close()
	p.replaceAppRoles(t, released)
	const steps = "build: echo build >>~/log, migrate: 'echo migrate >>~/log; test $USER = good'"
	p.declare(t, "app: [good: {code: {url: /srv/git/good}, command: sleep infinity, "+steps+"}, bad: {code: {url: /srv/git/good}, "+steps+"}]")
	const show = "cat /var/lib/app-good/log; readlink /opt/settle-app/good/version; systemctl show -p InvocationID,ActiveState app-good"
	p.expect(t, commitAll+"commit /srv/git/good; settle apply", 1, "is now held")
	before := p.expect(t, show, 0, "build\nmigrate\n", "ActiveState=active")

	p.replaceAppRoles(t, os.DirFS("../../../../manifests/catalogue/roles"))
	t.Log("the update edits the held resource, so the migration is retried once")
	p.expect(t, "settle apply", 1, "ends, because app_version#bad has changed", "is now held", "!was fetched from")
	p.expect(t, "settle apply", 1, "held: app_version#bad", "!ends, because")
	p.expect(t, "echo $(cat /var/lib/app-bad/log).", 0, "build migrate migrate.")
	if after := p.expect(t, show, 0); after != before {
		t.Errorf("after the update:\n%s\nbefore:\n%s", after, before)
	}

	commit := p.expect(t, "git -C /srv/git/good rev-parse HEAD", 0)
	p.expect(t, "settle-app good --releases", 0, "running ", strings.TrimSpace(commit))

	t.Log("the plan names a repository that is new or has changed")
	p.expect(t, `cp -a /srv/git/good /srv/git/same; sed s,git/good,git/same,g settle.yaml >same.yaml
settle plan --strict --detailed-exitcode --only app#good same.yaml`, 0, "was fetched from /srv/git/good; the next fetch is from /srv/git/same")
	p.expect(t, commitAll+"commit /srv/git/good; settle plan --only app#good", 0, "commit ", "!repository /")
	p.expect(t, "cp -a /srv/git/good /srv/git/fork; sed -i s,git/good,git/fork,g settle.yaml; settle plan", 0,
		"repository /srv/git/good → /srv/git/fork", "repository /srv/git/fork")
}

func (p project) replaceAppRoles(t *testing.T, catalogue fs.FS) {
	t.Helper()
	p.expect(t, "rm -rf types/*", 0)
	for _, role := range []string{"app", "app_version"} {
		files, err := fs.Sub(catalogue, role)
		if err == nil {
			err = os.CopyFS(filepath.Join(p.Share, filepath.Base(p.dir), "types", role), files)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

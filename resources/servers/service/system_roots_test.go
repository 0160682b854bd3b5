//go:build linux

package service_test

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/loopback"
)

// makeRoot makes a root with the files of the machine and an empty /run, which tells
// what runs there. settle runs in it from then on.
func (h *host) makeRoot(root string) {
	h.t.Helper()
	h.sh("mkdir " + root + "; mount --rbind / " + root + "; mount --make-rprivate " + root + "; mount -t tmpfs tmpfs " + root + "/run")
	h.root = root
}

// testOffline has a root in which systemd is installed and does not run, as when an
// image is built (s11).
func (h *host) testOffline() {
	h.makeRoot("/offline")
	h.fails("no service manager runs here (systemd is installed, and did not boot this machine): set ensure: any", "runtime: {}")
	h.sh("systemctl disable -q runtime gone")
	h.testWithoutRoot()
	h.converges("runtime: {ensure: any, enable: true}", "nick: {ensure: any, enable: true}", "maskable: {ensure: any, masked: true}",
		"app@green: {ensure: any, enable: true}")
	if states := h.sh("systemctl is-enabled runtime behind maskable app@green || true"); states != "enabled\nenabled\nmasked\nenabled" {
		h.t.Errorf("states\n%s", states)
	}
	h.converges("runtime: {ensure: any, enable: false}", "maskable: {ensure: any, masked: false}")
	if states := h.sh("systemctl is-enabled runtime maskable || true"); !strings.HasPrefix(states, "disabled\n") || strings.Contains(states, "masked") {
		h.t.Errorf("states\n%s", states)
	}
	h.fails("there is no unit nosuch.service", "nosuch: {ensure: any, enable: true}")
	h.fails("which mask would have to replace", "static: {ensure: any, masked: true}")
}

// testWithoutRoot has a service that is as declared and one that is not. It needs no bus, which
// systemctl asks for other users than root where systemd runs.
func (h *host) testWithoutRoot() {
	h.Write(h.t, "user.yaml", "- service:\n    - static: {ensure: any, enable: false}\n    - runtime: {ensure: any, enable: true}\n")
	h.sh("chmod 755 /share /share/settle; chmod 644 /share/user.yaml")
	out, code := h.Run(h.t, "chroot", "--userspec=65534:65534", h.root, "/share/settle", "apply", "--state-dir", "/tmp/nobody", "/share/user.yaml")
	if code != 77 || !strings.Contains(out, "changing services needs root") || !strings.Contains(out, "1 unchanged") {
		h.t.Errorf("without root: exit %d:\n%s", code, out)
	}
}

// openrc unpacks OpenRC, and makes a service that can reload and one that cannot.
const openrc = `
cd /root
apt-get -q download openrc librc1 libeinfo1 2>&1
for deb in openrc_* librc1_* libeinfo1_*; do # dpkg -x would replace the link /sbin
  dpkg-deb --fsys-tarfile $deb | tar -x --keep-directory-symlink -C /
done
rm -f /etc/systemd/system/multi-user.target.wants/*
mkdir -p /etc/runlevels/boot /etc/runlevels/default /etc/runlevels/sysinit
for name in plain able; do
  cat >/etc/init.d/$name <<S
#!/sbin/openrc-run
command=/bin/sleep
command_args=1000
command_background=yes
pidfile=/run/$name.pid
S
  chmod 755 /etc/init.d/$name
done
cat >>/etc/init.d/able <<'S'
extra_started_commands=reload
reload() { echo reloaded >>/root/able; }
S
cat >/etc/init.d/told <<'S'
#!/sbin/openrc-run
status() { return $(cat /root/status); }
S
chmod 755 /etc/init.d/told
`

// testOpenRC reads OpenRC by exit codes and files (s15).
func (h *host) testOpenRC() {
	h.RequirePackages(h.t, "openrc")
	h.sh(openrc)
	h.makeRoot("/openrc")
	h.fails("no service manager runs here", "plain: {provider: openrc}")
	h.converges("able: {provider: openrc, ensure: any, enable: true}") // offline
	h.sh("test -L /etc/runlevels/default/able")
	h.sh("cd /run; mkdir openrc; cd openrc; touch softlevel; mkdir daemons exclusive failed inactive options scheduled started starting stopping tmp wasinactive")

	h.converges("plain: {enable: true, steady: 0}", "able: {enable: false}")
	h.sh("rc-service -q plain status; rc-service -q able status; test -L /etc/runlevels/default/plain; test ! -e /etc/runlevels/default/able")
	h.kill(h.sh("cat /run/plain.pid"))
	if out, _ := h.settle("plan", "plain: {}"); !strings.Contains(out, "crashed") {
		h.t.Errorf("plan says:\n%s", out)
	}
	h.converges("plain: {steady: 0}")
	for code, reason := range map[string]string{
		"0": "nothing to do", "3": "inactive", "4": "deactivating", "8": "is starting", "16": "is starting", "32": "failed (crashed)", "1": "failed (crashed)",
	} {
		if out, _ := h.Run(h.t, "sh", "-c", "echo "+code+" >/root/status"); out != "" {
			h.t.Error(out)
		}
		if out, _ := h.settle("plan", "told: {}"); !strings.Contains(out, reason) {
			h.t.Errorf("status %s: plan says:\n%s", code, out)
		}
	}

	reload := func(service, content string) (string, int) {
		return h.manifest("apply", withFile("/root/"+service, content, service+": {refresh: reload, steady: 0, subscribe: file#/root/"+service+"}"))
	}
	if out, code := reload("plain", "1"); code != 1 || !strings.Contains(out, "plain cannot reload") || !strings.Contains(out, "rc-service plain status") {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	h.sh("rm -f /root/able")
	if out, code := reload("able", "1"); code != 0 {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	h.sh("grep -q reloaded /root/able")
	if out, code := h.manifest("apply", withFile("/root/restart", "1", "plain: {steady: 0, subscribe: file#/root/restart}")); code != 0 {
		h.t.Errorf("exit %d:\n%s", code, out)
	}
	h.sh("rc-update -q del plain default; rc-update -q add plain boot")
	if out, _ := h.settle("apply", "plain: {enable: true}"); !strings.Contains(out, "0 changed") {
		h.t.Errorf("a service of another runlevel is enabled again:\n%s", out)
	}
	h.converges("plain: {ensure: stopped, enable: false}")
	h.sh("test ! -e /etc/runlevels/boot/plain; ! rc-service -q plain status")
	h.fails("there is no unit nosuch", "nosuch: {}")
	h.fails("openrc cannot mask a service", "plain: {ensure: stopped, masked: true}")
	h.testSupervised()
}

// testNginx applies the example manifest to a machine without nginx: first with a mistake
// in the site, then without it.
func (h *host) testNginx() {
	h.RequirePackages(h.t, "nginx")
	example, err := os.ReadFile("../../../manifests/examples/nginx/settle.yaml")
	if err != nil {
		h.t.Fatal(err)
	}
	port := fmt.Sprint(loopback.Port(h.t.(*testing.T)))
	broken := strings.Replace(string(example), "listen ", "lissten ", 1)
	out, code := h.manifest("apply --var port="+port, broken)
	if code != 1 || !strings.Contains(out, `unknown directive "lissten" in /etc/nginx/conf.d/hello.conf`) {
		h.t.Fatalf("the broken site: exit %d:\n%s", code, out)
	}
	before := h.sh("systemctl is-active nginx || true")
	if out, code = h.manifest("apply --var port="+port, string(example)); code != 0 {
		h.t.Fatalf("the repaired site: exit %d (nginx was %s):\n%s", code, before, out)
	}
	answer, err := http.Get("http://127.0.0.1:" + port)
	if err != nil {
		h.t.Fatal(err)
	}
	defer answer.Body.Close()
	if page, err := io.ReadAll(answer.Body); err != nil || string(page) != "hello\n" {
		h.t.Errorf("the page is %q, %v", page, err)
	}
	if out, code = h.manifest("apply --detailed-exitcode --var port="+port, string(example)); code != 0 {
		h.t.Errorf("the third apply exits %d:\n%s", code, out)
	}
}

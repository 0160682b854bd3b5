//go:build linux

package catalogue_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// prepareWholeServer returns the project of the guides in one file, on a machine that has not applied it.
func prepareWholeServer(t *testing.T, packages string) project {
	t.Helper()
	p := newProject(t, boot(t, "openssh-server iproute2 git "+packages), "server")
	for _, path := range []string{"../../../../.bench/guides/settle.yaml", "../../../../testdata/machine/pebble.sh", "testdata/shop.sh", "testdata/shop.py"} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		p.save(t, filepath.Base(path), string(text))
	}
	p.expect(t, `systemctl start systemd-user-sessions ssh; ssh-keygen -qN '' -t ed25519 -f ana; echo 'hosts: [web1]' >hosts.yaml
settle type add baseline postgres app site backup monitor wireguard pull`, 0)
	return p
}

func expectLines(t *testing.T, text string, most int) {
	t.Helper()
	if n := strings.Count(text, "\n"); n > most {
		t.Errorf("%d lines are more than %d:\n%s", n, most, text)
	}
}

// The application's repository does not exist, which is the one mistake.
func TestTheFirstPlanOfAWholeServer(t *testing.T) {
	t.Parallel()
	p := prepareWholeServer(t, "")
	plan := p.expect(t, "settle plan --as web1", 0,
		"+ baseline#main ", "unattended-upgrades", "would start app-shop;", "admins {ana}, root_login false", "+ user#ana ", "+key ssh-ed25519 SHA256:",
		"+ana ALL=(ALL:ALL) NOPASSWD: ALL", "+PermitRootLogin no", "port 22, protocol tcp", "port 443, protocol tcp",
		"\n    now: ", "/srv/git/shop.git' does not appear to be a git repository",
		"checks too early", "!check:", "!settle-alert", "!ufw is missing", "!direction in", "!bench-")
	expectLines(t, plan, 80)
}

func TestTheFirstApplyOfAWholeServer(t *testing.T) {
	if *guides == "" {
		t.Skip("builds a whole server: give -guides a directory")
	}
	p := prepareWholeServer(t, "curl openssl pebble wireguard-go")
	p.Download(t, "sudo ufw unattended-upgrades python3-systemd fail2ban python3-venv postgresql nginx certbot restic apprise wireguard-tools")
	p.expect(t, "sh pebble.sh shop.example.org; sh shop.sh /srv/git/shop.git shop.py", 0)
	report := p.expect(t, "settle apply --as web1", 0,
		"+ baseline#main ", "+ user#ana ", "+ file#/etc/sudoers.d/baseline ", "port 443, protocol tcp", "!settle-alert", "!Created symlink", "!| \n")
	expectLines(t, report, 50)
}

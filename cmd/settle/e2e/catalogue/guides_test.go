//go:build linux

package catalogue_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

var guides = flag.String("guides", "", "follow the guides in their order on Debian 13, and keep its minimal root in this directory")

// estate is the computer of an admin, who has rented two servers. The laptop is also the git server.
type estate struct{ laptop, web1, db1 project }

// The other tests follow each guide by itself, on machines that have most packages already.
func TestGuides(t *testing.T) {
	if *guides == "" {
		t.Skip("builds two whole servers: give -guides a directory")
	}
	machine.Require(t)
	e := rentEstate(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"new-server.md", e.reading(readGuide(t, "new-server.md"))},
		{"application.md", e.reading(readGuide(t, "application.md"))},
		{"backups.md", e.backUp},
		{"monitoring.md", e.reading(readAlerts(t))},
		{"several-hosts.md", e.reading(readSeveralHosts(t, e.laptop.Machine))},
		{"everything works", e.expectWorking},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

func rentEstate(t *testing.T) estate {
	t.Helper()
	root, laptop := makeMinimalRoot(t, *guides, "trixie"), startLaptop(t)
	e := estate{laptop, laptop.rent(t, root), laptop.rent(t, root)}
	laptop.Shell(t, `ip link add lan type bridge; ip address add 203.0.113.10/24 dev lan; ip link set lan up
sed -i 's/ git.example.org//' /etc/hosts; printf '203.0.113.2 db1.example.org\n203.0.113.10 git.example.org\n' >>/etc/hosts
useradd -mp '*' git; runuser -u git -- git -C /home/git init -q --bare servers.git
install -D -o git /share/files/srv/git/authorized_keys /home/git/.ssh/authorized_keys; rm /root/deploy-key*
printf 'Match User git\nAuthorizedKeysCommand /bin/cat /root/deploy-key.pub\nAuthorizedKeysCommandUser root\n' >>/etc/ssh/sshd_config
systemctl restart systemd-user-sessions ssh`)
	for i, server := range []project{e.web1, e.db1} {
		server.Install(t, "wireguard-go") // in place of the kernel's module
		server.Download(t, "sudo ufw unattended-upgrades python3-systemd fail2ban apprise wireguard-tools git")
		device := fmt.Sprint("eth", i)
		laptop.Connect(t, device, server.Machine)
		laptop.Shell(t, "ip link set "+device+" master lan up")
		server.Shell(t, fmt.Sprintf(`ip address add 203.0.113.%d/24 dev eth0; ip link set eth0 up; ip route add default dev eth0
sed -i 's/ git.example.org//' /etc/hosts; echo 203.0.113.10 git.example.org >>/etc/hosts
rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl start multi-user.target; systemctl restart ssh`, i+1))
		// The authority and the receiver answer on the server's loopback device. This login outlasts the lock of root.
		laptop.Shell(t, fmt.Sprintf("ssh -fN -o ExitOnForwardFailure=yes -R 14000:127.0.0.1:14000 -R 8025:127.0.0.1:8025 root@203.0.113.%d >/dev/null 2>&1", i+1))
	}
	e.web1.Download(t, "python3-venv postgresql nginx certbot restic")
	return e
}

// reading returns the step that follows a page.
func (e estate) reading(page string) func(*testing.T) {
	return func(t *testing.T) {
		t.Helper()
		e.laptop.follow(t, page, nil)
	}
}

func (e estate) backUp(t *testing.T) {
	t.Helper()
	e.web1.Shell(t, "runuser -u shop -- sh -c 'echo logo >/var/lib/app-shop/media/upload'")
	e.laptop.follow(t, readBackups(t, "## If a backup fails"), nil)
	id := e.web1.findSnapshot(t)
	e.laptop.follow(t, readSection(t, "One file, or a drill", id), nil)
	e.web1.Shell(t, "rm /var/lib/app-shop/media/upload; "+sql+"'DROP TABLE migrated'")
	_, restore, _ := strings.Cut(readSection(t, "A lost server", id), "If only data is lost")
	e.laptop.follow(t, strings.Replace(restore, "another machine ", "this machine", 1), nil)
	e.web1.expect(t, "runuser -u shop -- cat /var/lib/app-shop/media/upload; "+sql+"'TABLE migrated'", 0, "logo", "v1")
}

func (e estate) expectWorking(t *testing.T) {
	t.Helper()
	e.laptop.expect(t, "settle apply --strict --detailed-exitcode; settle check; curl -fsSL http://shop.example.org/", 0, "shop v1")
	e.laptop.expect(t, "cat /run/received", 0, "server.example.org: test message", "db1: test message")
	e.laptop.expect(t, "settle run -- journalctl -u job-settle-pull-shop", 0, "0 changed", "!failed")
	e.web1.expect(t, "timeout 60 bash -c 'head -c7 </dev/tcp/10.8.0.2/22'", 0, "SSH-2.0")
	e.db1.expect(t, "ls /etc /var/lib", 0, "!nginx", "!postgresql")
}

//go:build linux

package catalogue_test

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

var debianUpgrade = flag.String("debian-upgrade", "", "upgrade a server from Debian 12 to 13, and keep its minimal root in this directory")

// upgrade is a rented server that outlives its Debian.
type upgrade struct{ rental }

// Each step begins with the machines as the step before has left them.
func TestDebianUpgrade(t *testing.T) {
	if *debianUpgrade == "" {
		t.Skip("upgrades a whole server: give -debian-upgrade a directory")
	}
	machine.Require(t)
	u := rentMinimalServer(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"guides", u.followGuides},
		{"pull on Debian 12", u.addPull},
		{"data", u.addData},
		{"debian-upgrade.md", u.followPage},
		{"converged", u.expectConverged},
		{"site and certificates", u.renewCertificates},
		{"database and backup", u.backUpNewCluster},
		{"containers", u.reachContainers},
		{"pull and monitor", u.pullAndTell},
		{"fail2ban", u.ban},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

func rentMinimalServer(t *testing.T) upgrade {
	t.Helper()
	u := upgrade{rental{laptop: startLaptop(t)}}
	server := u.laptop.rent(t, makeMinimalRoot(t, *debianUpgrade, "bookworm"))
	u.server = &server
	u.server.Shell(t, "sh "+u.server.share(t, "testdata/upgrade/docker.sh"))
	// The roles install their own packages. One transaction for the others saves minutes.
	u.server.Install(t, "locales tzdata git cron python3-venv busybox-static wireguard-go postgresql")
	u.server.Download(t, "sudo ufw unattended-upgrades python3-systemd fail2ban restic sqlite3 apprise nginx certbot nftables apparmor docker.io wireguard-tools")
	u.plugIn(t)
	return u
}

// plugIn connects the server, and lets it finish its boot.
func (u upgrade) plugIn(t *testing.T) {
	t.Helper()
	// The kernel removes the devices of the former boot some time after its end.
	u.laptop.Shell(t, "ip link delete eth0 2>/dev/null || true")
	u.server.Connect(t, "eth0", u.laptop.Machine)
	u.laptop.Shell(t, "for last in 10 12; do ip address add 203.0.113.$last/24 dev eth0; done; ip link set eth0 up")
	u.server.Shell(t, "ip address add 203.0.113.1/24 dev eth0; ip link set eth0 up; systemctl start multi-user.target")
}

// forwardPorts makes the authority and the receiver answer on the server's loopback device.
func (u upgrade) forwardPorts(t *testing.T) {
	t.Helper()
	u.laptop.Shell(t, "ssh -fN -o ExitOnForwardFailure=yes -R 14000:127.0.0.1:14000 -R 8025:127.0.0.1:8025 ana@server.example.org >/dev/null 2>&1")
}

func (u upgrade) followGuides(t *testing.T) {
	t.Helper()
	// The later guides only give their files, which one apply then brings to the server.
	u.laptop.follow(t, upTo(t, readGuide(t, "new-server.md"), "## Open a port"), nil)
	u.forwardPorts(t)
	u.laptop.follow(t, upTo(t, readGuide(t, "application.md"), "## Deploy"), nil)
	u.laptop.follow(t, readBackups(t, "Choose a repository"), nil)
	u.laptop.follow(t, upTo(t, readAlerts(t), "Add the file to"), nil)
	// The copy of the role docker gets the stand-in of docker.sh, which has no signature.
	u.laptop.expect(t, "cp "+u.laptop.share(t, "testdata/upgrade/more.yaml")+` .
settle type add docker wireguard pull
sed -i -e 's|url: https://download.docker.com.*|url: file:/srv/docker|' -e 's|key: https://download.docker.com.*|options: {Trusted: "yes"}|' \
  -e /fingerprint:/d types/docker/type.yaml
echo correct-horse | settle secret set --force shop-secrets.yaml.age database_password
printf '          sqlite: [/var/lib/notes.db]\n          schedule: 2199-01-01 00:00\n' >>backup.yaml
printf '  - %s.yaml\n' shop backup monitor more >>settle.yaml`, 0)
	u.server.Shell(t, "touch /var/lib/notes.db")
	u.laptop.expect(t, "settle apply", 0)
}

// addPull lets the server pull as several-hosts.md does. The server is its own git server.
func (u upgrade) addPull(t *testing.T) {
	t.Helper()
	hostKey := u.server.Shell(t, `useradd -mp '*' git; runuser -u git -- git -C /home/git init -q --bare site.git
install -D -o git /srv/git/authorized_keys /home/git/.ssh/authorized_keys; cat /etc/ssh/ssh_host_ed25519_key.pub`)
	u.laptop.save(t, "pull.yaml", `vars: {deploy_key: {secret: true, required: true}}
vars_from: pull.yaml.age
resources:
- pull: [shop: {url: "git@git.example.org:site.git", ref: deployed, schedule: "2199-01-01 00:00", key: "${var.deploy_key}", host_key: "`+strings.TrimSpace(hostKey)+`"}]
`)
	u.laptop.expect(t, `echo '`+hostKey+`' >>.recipients
settle secret set pull.yaml.age deploy_key <~/deploy-key; settle secret rekey
echo '  - pull.yaml' >>settle.yaml; settle gather
git init -q; git add -A; git commit -qm 'Let the host pull'; git push -q git@git.example.org:site.git HEAD:refs/heads/deployed
settle apply; settle run -- systemctl start job-settle-pull-shop`, 0)
}

const shopSQL = "PGPASSWORD=correct-horse psql -h 127.0.0.1 -U shop -Atc "

func (u upgrade) addData(t *testing.T) {
	t.Helper()
	u.server.expect(t, shopSQL+`"CREATE TABLE orders AS SELECT 'three pears' AS item; CREATE INDEX ON orders (item)"
sqlite3 /var/lib/notes.db "CREATE TABLE notes AS SELECT 'buy plums'"; echo logo >/srv/upload
mkdir /root/image; cp /bin/busybox /root/image; echo hello >/root/image/index.html; tar -C /root/image -c . | docker import - box
docker run -d --init --restart always -p 8080:80 box /busybox httpd -f
/usr/local/sbin/job-backup-main`, 0, "the backup is complete")
	u.server.Shell(t, "/usr/local/sbin/restic-main list snapshots -q >/root/old-snapshot; wg show wg0 public-key >/root/old-key")
	u.laptop.expect(t, "settle apply --detailed-exitcode; settle check", 0)
}

// followPage types the commands of the page. Those that begin with sudo are for the server.
func (u upgrade) followPage(t *testing.T) {
	t.Helper()
	page, err := os.ReadFile("../../docs/servers/debian-upgrade.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range regexp.MustCompile("(?m)^\\$ (.*)\n((?:[^$`].*\n)*)").FindAllStringSubmatch(string(page), -1) {
		var out string
		if strings.HasPrefix(step[1], "sudo ") {
			out = u.typeOnServer(t, step[1])
		} else {
			out = u.laptop.expect(t, step[1], 0)
		}
		t.Logf("$ %s\n%s", step[1], out)
		shown := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(step[2])), "…", ".*")
		if !regexp.MustCompile(`(?s)\A` + shown + `\s*\z`).MatchString(out) {
			t.Errorf("the page shows:\n%s", step[2])
		}
	}
}

// typeOnServer runs a command in a new login of ana. The server cannot reach a mirror, so apt's downloads come from outside.
func (u upgrade) typeOnServer(t *testing.T, command string) string {
	t.Helper()
	switch asRoot := strings.TrimPrefix(command, "sudo "); {
	case asRoot == "apt-get update":
		return u.server.Online().Shell(t, asRoot+" --error-on=any -o Acquire::Retries=3")
	case asRoot == "reboot":
		u.server.Run(t, "systemctl", "reboot") // the end of the machine may kill the command
		u.server.BootAgain(t)
		u.plugIn(t)
		u.forwardPorts(t)
		u.server.Download(t, "docker-cli docker-compose docker-buildx") // for the next apply
		return ""
	case regexp.MustCompile(`^apt-get \S*(upgrade|install)`).MatchString(asRoot):
		u.server.Online().Shell(t, asRoot+" --download-only -o Acquire::Retries=3")
	}
	return u.laptop.expect(t, "ssh ana@server.example.org sh <"+u.laptop.Write(t, "command", "{ "+command+"; } </dev/null"), 0)
}

func (u upgrade) expectConverged(t *testing.T) {
	t.Helper()
	t.Log(u.laptop.expect(t, "settle apply --strict --detailed-exitcode; settle check; settle access", 0, "ana", "ben"))
	u.laptop.expect(t, "ssh ana@server.example.org sudo cat /etc/os-release", 0, "trixie")
	u.laptop.expect(t, "ssh root@server.example.org true", 255, "Permission denied (publickey)")
	u.server.expect(t, "systemctl --failed; ufw status", 0, "0 loaded units", "Status: active")
	u.server.expect(t, "/srv/venv/bin/python -c 'import prices'; wg show wg0 public-key | cmp - /root/old-key; systemctl start job-clean", 0)
	u.server.expect(t, "unattended-upgrade --dry-run -v", 0, "codename=trixie-security", "!bookworm")
}

func (u upgrade) renewCertificates(t *testing.T) {
	t.Helper()
	u.server.expect(t, "nginx -t", 0, "!warn")
	u.server.expect(t, "certbot -q renew --force-renewal --no-random-sleep-on-renew; ls /etc/letsencrypt/archive/*/cert2.pem", 0, "shop.", "mail.")
	served := u.laptop.Shell(t, "openssl s_client -connect shop.example.org:443 </dev/null 2>/dev/null | openssl x509")
	u.server.expect(t, "cat /etc/letsencrypt/archive/shop.example.org/cert2.pem", 0, served)
	u.laptop.expect(t, "curl -fsSLi http://shop.example.org/; settle apply --detailed-exitcode", 0, "HTTP/2 200", "shop v1")
}

func (u upgrade) backUpNewCluster(t *testing.T) {
	t.Helper()
	u.server.expect(t, shopSQL+"'SELECT item, version() FROM orders'", 0, "three pears|PostgreSQL 17.", "!WARNING")
	u.server.expect(t, "restic version; /usr/local/sbin/job-backup-main", 0, "restic 0.18", "the backup is complete", "!warning")
	for _, snapshot := range []string{"$(cat /root/old-snapshot)", "latest"} {
		u.server.expect(t, `rm -rf /root/restored; /usr/local/sbin/restic-main restore `+snapshot+` --target /root/restored
cd /root/restored; cat srv/upload; cd var/lib/backup-main/dumps; sqlite3 sqlite-var-lib-notes.db 'SELECT * FROM notes'
`+shopSQL+`'DELETE FROM orders'; runuser -u postgres -- pg_restore --clean --if-exists --create -e -d postgres <postgres-shop.dump
`+shopSQL+"'TABLE orders'", 0, "logo", "buy plums", "three pears")
	}
	u.server.expect(t, `mount -t tmpfs none /srv; /usr/local/sbin/job-backup-main || umount /srv
/usr/local/sbin/restic-main snapshots --tag incomplete`, 0, "a path has lost all its files: /srv;", "\n1 snapshots")
}

func (u upgrade) reachContainers(t *testing.T) {
	t.Helper()
	u.laptop.expect(t, "curl -fsS http://server.example.org:8080/", 0, "hello")
	u.server.expect(t, "nft list table inet docker_ports", 0, "8080", "drop")
	u.server.expect(t, "docker compose version; docker buildx version; ls /etc/apt/sources.list.d", 0, "!docker.sources")
}

func (u upgrade) pullAndTell(t *testing.T) {
	t.Helper()
	u.laptop.expect(t, `echo '  - file: [/etc/pulled]' >>more.yaml; git commit -qam 'Add a file'; git push -q git@git.example.org:site.git HEAD:deployed
settle run -- 'systemctl start job-settle-pull-shop && test -e /etc/pulled'; settle check; : >/run/received`, 0)
	u.server.Shell(t, "systemctl stop app-prices; for round in 1 2; do systemctl start settle-monitor-main; done; systemctl start app-prices")
	u.laptop.expect(t, "cat /run/received", 0, "POST server.example.org: app-prices")
}

func (u upgrade) ban(t *testing.T) {
	t.Helper()
	u.laptop.Shell(t, "for try in 1 2 3 4 5; do ssh -b 203.0.113.12 anna@server.example.org true || true; done")
	u.server.Shell(t, "timeout 60 sh -c 'until iptables -S | grep -q 203.0.113.12; do sleep 0.2; done'")
	u.laptop.expect(t, "ssh -b 203.0.113.12 ana@server.example.org true", 255, "Connection refused")
	u.laptop.expect(t, "ssh ana@server.example.org sudo true", 0)
}

//go:build linux

package catalogue_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// pair is the two hosts of several-hosts.md. web1 also has the project and the git server.
type pair struct {
	project
	db1 *machine.Machine
}

func TestSeveralHosts(t *testing.T) {
	t.Parallel()
	p := startPair(t)
	t.Run("refusals", p.testRefusals)
	for _, role := range []string{"wireguard", "pull"} {
		t.Run("cases of "+role, func(t *testing.T) { newProject(t, p.Machine, role, role, "job").runCases(t, role) })
	}
	p.Shell(t, "rm -f /etc/wireguard/mesh.key")
	if t.Run("guide", p.followGuide) {
		t.Run("wireguard", p.testWireguard)
		t.Run("docker", p.testDocker)
		t.Run("pull", p.testPull)
	}
}

func startPair(t *testing.T) pair {
	t.Helper()
	const packages = "openssh-server sudo git ufw wireguard-tools wireguard-go busybox-static"
	p := pair{newProject(t, boot(t, packages+" docker.io nftables apparmor"), "shop"), boot(t, packages)}
	p.Connect(t, "eth0", p.db1)
	key := p.Shell(t, `rm -rf /root/.ssh; ssh-keygen -qN '' -t ed25519 -f /root/.ssh/id_ed25519; cat /root/.ssh/id_ed25519.pub`)
	for i, m := range []*machine.Machine{p.Machine, p.db1} {
		m.Shell(t, fmt.Sprintf(`ip address add 192.0.2.%d/24 dev eth0; ip link set eth0 up; ip route add default dev eth0
printf '192.0.2.1 git.example.org server.example.org\n192.0.2.2 db1.example.org\n' >>/etc/hosts
useradd -mp '*' ana; echo 'ana ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ana
mkdir /home/ana/.ssh; echo '%s' >/home/ana/.ssh/authorized_keys
echo 'KexAlgorithms curve25519-sha256' >/etc/ssh/ssh_config.d/fast.conf
rm /etc/ssh/ssh_host_ed25519_key*; ssh-keygen -A # both may have the key of the image
systemctl restart systemd-user-sessions ssh`, i+1, key))
	}
	p.db1.Shell(t, "cp -r /home/ana/.ssh /root; rm /usr/bin/settle; ufw allow 22/tcp; ufw --force enable")
	p.save(t, "settle.yaml", "name: shop\nhosts: hosts.yaml\nprune: true\ninclude: [base.yaml]\n")
	p.save(t, "base.yaml", `vars: {password: {secret: true, required: true}}
vars_from: secrets.yaml.age
resources:
  - file: [/etc/shop.env: {content: "${var.password}", mode: "0600"}]
`)
	for _, name := range []string{"shop.yaml", "backup.yaml", "monitor.yaml"} { // TestGuides has those of the earlier guides
		p.save(t, name, "resources: []\n")
	}
	p.expect(t, `useradd -mp '*' git; runuser -u git -- git -C /home/git init -q --bare servers.git
printf 'Match User git\nAuthorizedKeysCommand /bin/sh -c "cat /root/*.pub /root/.ssh/*.pub"\nAuthorizedKeysCommandUser root\n' >>/etc/ssh/sshd_config
systemctl restart ssh; ssh-keyscan -t ed25519 192.0.2.2 server.example.org db1.example.org git.example.org >/root/.ssh/known_hosts
git init -q; git config user.name ana; git config user.email ana@example.org
mkdir keys; cp /root/.ssh/id_ed25519.pub keys/ana.pub; cp keys/ana.pub .recipients; settle secret set secrets.yaml.age password --generate
echo '{user: ana, sudo: true, hosts: [server.example.org]}' >hosts.yaml; settle apply`, 0)
	return p
}

// readSeveralHosts returns several-hosts.md for a git server. The tests start each pull themselves.
func readSeveralHosts(t *testing.T, gitServer *machine.Machine) string {
	t.Helper()
	hostKey := strings.Fields(gitServer.Shell(t, "cat /etc/ssh/ssh_host_ed25519_key.pub"))[1]
	page := readGuide(t, "several-hosts.md", "ref: deployed", "ref: deployed\n          schedule: 2199-01-01 00:00")
	return regexp.MustCompile(`AAAAC3\S+`).ReplaceAllLiteralString(page, hostKey)
}

func (p pair) followGuide(t *testing.T) { p.follow(t, readSeveralHosts(t, p.Machine), nil) }

func (p pair) testRefusals(t *testing.T) {
	bad := newProject(t, p.Machine, "bad", "docker", "wireguard", "pull", "job")
	bad.save(t, "hosts.yaml", "groups: {web: [a, b]}\n")
	const addresses = "addresses: {a: 10.8.0.1, b: 10.8.0.2}"
	for _, c := range []struct{ resource, flags, message string }{
		{"wireguard: [wg0: {addresses: {a: 10.8.0.1}}]", "", "has no address"},
		{"wireguard: [wg0: {addresses: {a: 10.8.0.1, b: 10.8.0.1}}]", "", "the same address"},
		{"wireguard: [wg0: {addresses: {a: 10.8.0.1, b: 10.8.1.2}}]", "", "differ only in their last number"},
		{"wireguard: [wg0: {addresses: {a: 10.8.0.1, b: 10.8.0.2/24}}]", "", "write each address like"},
		{"wireguard: [wg0: {group: wbe, " + addresses + "}]", "", "not in the group"},
		{"wireguard: [wg0: {endpoints: {b: '192.0.2.2:51820'}, " + addresses + "}]", "", "without a port"},
		{"wireguard: [wg0: {endpoints: {c: 192.0.2.2}, " + addresses + "}]", "", "no entry in addresses"},
		{"wireguard: [wg0: {" + addresses + "}]", "--fact family=rhel", "only Debian"},
		{"docker: [main: {public_ports: ['8080:80']}]", "", "public_ports"},
		{"docker: [main: {public_ports: [65536]}]", "", "1 to 65535"},
		{"docker: [main]", "--fact family=rhel", "only Debian"},
		{"pull: [site: {url: /srv/git}]", "", "ref"},
		{"pull: [site: {url: 'http://localhost/git', ref: main}]", "", "use https or ssh"},
		{"pull: [site: {url: 'https://token@localhost/git', ref: main}]", "", "username and password"},
		{"pull: [site: {url: /srv/git, ref: main}]", "--fact family=rhel", "only Debian"},
	} {
		bad.declare(t, c.resource)
		bad.expect(t, "echo 'hosts: hosts.yaml' >>settle.yaml; settle validate "+c.flags, 65, c.message, "!for a default")
	}
}

//go:build linux

package catalogue_test

import (
	"testing"
)

// rental is a rented server, and the project on the computer of its admin.
// The spare takes the place of the server when that is lost.
type rental struct {
	server        *project
	spare, laptop project
}

// Each step begins with the machines as the step before has left them.
func TestRentedServer(t *testing.T) {
	t.Parallel()
	r := rentServer(t)
	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"wrong values", r.refuseWrongValues},
		{"job", r.runJobs},
		{"new-server.md", r.secure},
		{"backups.md", r.backUp},
		{"another password", r.changePassword},
		{"a lost server", r.loseServer},
		{"sftp", r.restoreElsewhere},
		{"monitoring.md", r.watch},
		{"alerts of baseline", r.breakBaseline},
		{"alerts of access", r.addOutsider},
		{"failing dump", r.failDump},
		{"shared repository", r.shareRepository},
		{"incomplete backups", r.loseData},
		{"edited conffile", r.updatePastEdit},
		{"another port", r.moveSshd},
		{"fail2ban", r.banStranger},
		{"without baseline", r.planWithoutBaseline},
		{"cases", r.runAllCases},
	} {
		if !t.Run(step.name, step.run) {
			return
		}
	}
}

// rentServer connects the laptop to the server. The spare has the same address, on a device that is down.
func rentServer(t *testing.T) rental {
	t.Helper()
	laptop := newProject(t, boot(t, "openssh-client iproute2 sqlite3"), "server")
	laptop.Download(t, "restic ca-certificates")
	key := laptop.expect(t, `echo 203.0.113.1 server.example.org >>/etc/hosts
mkdir -p /root/.ssh; mount -t tmpfs -o mode=700 none /root/.ssh; cd /root/.ssh
printf 'StrictHostKeyChecking accept-new\nLogLevel error\nBatchMode yes\nKexAlgorithms curve25519-sha256\n' >config
ssh-keygen -qN '' -t ed25519 -f ~/ben; ssh-keygen -qN '' -t ed25519 -f id_ed25519; cat id_ed25519.pub`, 0)
	server := startServer(t, laptop, "eth0", key)
	laptop.Shell(t, plugIn+"eth0")
	return rental{server: &server, spare: startServer(t, laptop, "eth1", key), laptop: laptop}
}

const plugIn = `plug() { for last in 10 11; do ip address add 203.0.113.$last/24 dev $1; done; ip link set $1 name eth0; ip link set eth0 up; }
plug `

// startServer returns a server that has only root's login, and on which cloud-init has allowed passwords.
func startServer(t *testing.T, laptop project, device, key string) project {
	t.Helper()
	server := newProject(t, boot(t, "openssh-server iproute2 postgresql git python3-aiosmtpd"), "local", "job", "backup", "baseline")
	server.Download(t, "sudo ufw unattended-upgrades python3-systemd fail2ban restic ca-certificates apprise")
	laptop.Connect(t, device, server.Machine)
	server.save(t, "key", key)
	server.expect(t, `ip address add 203.0.113.1/24 dev eth0; ip link set eth0 up
systemd-id128 new >/etc/machine-id; systemctl restart systemd-journald; rm /etc/ssh/ssh_host_ed25519_key*; ssh-keygen -qN '' -t ed25519 -f /etc/ssh/ssh_host_ed25519_key
install -D -m 600 key /root/.ssh/authorized_keys
useradd -m -s /bin/bash debian; install -D -o debian key ~debian/.ssh/authorized_keys
mkdir -p /etc/sudoers.d; echo 'debian ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/90-cloud-init-users
echo 'PasswordAuthentication yes' >/etc/ssh/sshd_config.d/50-cloud-init.conf; systemctl restart systemd-user-sessions ssh`, 0)
	return server
}

func (r rental) refuseWrongValues(t *testing.T) {
	t.Helper()
	const admin = "admins: {ana: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX}"
	const store = "repository: /r, password: long-enough"
	for _, c := range []struct{ resource, flags, want string }{
		{`job: [a: {command: a, schedule: "30 2 * * *"}]`, "", "a schedule of cron"},
		{`job: [a: {command: a, schedule: "daily\nUnit=b"}]`, "", "schedule"},
		{`job: [a: {command: [], schedule: daily}]`, "", "a list of words"},
		{`job: [a/b: {command: a, schedule: daily}]`, "", "a unit's name"},
		{`job: [a: {command: a, schedule: daily, environment: {a b: c}}]`, "", "name of a variable"},
		{`job: [a: {command: a, schedule: daily, environment: {a: [b]}}]`, "", "no list or map"},
		{`baseline: [a: {admins: {}}]`, "", "at least one admin"},
		{`baseline: [a: {admins: {ana: []}}]`, "", "a public key"},
		{`baseline: [a: {admins: {ana: ~/.ssh/id.pub}}]`, "", "key"},
		{`baseline: [a: {admins: {ALL: a}}]`, "", "lower case"},
		{`baseline: [a: {` + admin + `, ssh_from: []}]`, "", "nobody could reach sshd"},
		{`baseline: [a: {` + admin + `, never_ban: [office]}]`, "", "never_ban"},
		{`baseline: [a: {` + admin + `}]`, "--fact family=rhel", "needs Debian"},
		{`backup: [a: {repository: /r, paths: /etc}]`, "", "password"},
		{`backup: [a: {` + store + `, postgres: [], mysql: []}]`, "", "nothing to save"},
		{`backup: [a: {` + store + `, dumps: {../a: b}}]`, "", "without a directory"},
		{`backup: [a: {` + store + `, dumps: {a: docker exec -it db pg_dump -Fc a}}]`, "", "leave out -t"},
		{`backup: [a: {` + store + `, dumps: {a: docker exec -u postgres -te A=b db pg_dump -Fc a}}]`, "", "leave out -t"},
		{`backup: [a: {` + store + `, paths: /root, exclude: ~/.cache}]`, "", "write the path"},
		{`backup: [a: {` + store + `, paths: /etc, keep_daily: 0}]`, "", "at least 1"},
		{`backup: [a: {` + store + `, paths: /etc, may_be_empty: /etc/}]`, "", "as it stands under paths"},
		{`backup: [a: {` + store + `, sqlite: [/a-b/c, /a/b-c]}]`, "", "the same name"},
		{`backup: [a: {` + store + `, paths: /etc}]`, "--fact family=rhel", "needs Debian"},
	} {
		r.server.declare(t, c.resource)
		r.server.expect(t, "settle validate "+c.flags, 65, c.want)
	}
	r.server.declare(t, `backup: [a: {`+store+`, dumps: {a: docker exec -upostgres db pg_dump -t orders a}}]`)
	r.server.expect(t, "settle validate", 0)
}

func (r rental) runAllCases(t *testing.T) {
	t.Helper()
	r.server.runCases(t, "backup")
	r.server.runCases(t, "baseline")
}

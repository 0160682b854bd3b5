package ssh

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// The mistakes that close the login of admin, as resources.
const (
	reloadSSHD = "  - service: [ssh: {ensure: running, refresh: reload, subscribe: file#sshd}]\n"
	wrongPort  = "  - file: [sshd: {path: /etc/ssh/sshd_config.d/port.conf, content: \"Port 2222\\n\"}]\n" + reloadSSHD
	wrongUsers = "  - file: [sshd: {path: /etc/ssh/sshd_config.d/users.conf, content: \"AllowUsers amdin\\n\"}]\n" + reloadSSHD
	closedPort = "  - ufw_rule: [ssh: {port: 22, protocol: tcp, ensure: absent, force: true}]\n"
	lostKey    = "  - file: [/home/admin/.ssh/authorized_keys: {content: \"\"}]\n"
	lostGrant  = "  - file: [/etc/sudoers.d/admin: {content: \"amdin ALL=(ALL) NOPASSWD: ALL\\n\"}]\n"
	byCommand  = "  - file: [sshd: {path: /etc/ssh/sshd_config.d/typo.conf, content: \"Prot 22\\n\"}]\n  - exec: [restart: {command: systemctl restart ssh, subscribe: file#sshd}]\n"
	noRoot     = "  - file: [sshd: {path: /etc/ssh/sshd_config.d/root.conf, content: \"PermitRootLogin no\\n\"}]\n" + reloadSSHD
	harmless   = "  - file: [/etc/harmless: {content: a}]\n"

	unreadUsers   = "  - file: [/etc/ssh/sshd_config.d/users.conf: {content: AllowUsers amdin root}]\n"
	unreadAddress = "  - file: [/etc/ssh/sshd_config.d/z.conf: {content: ListenAddress 192.0.2.9}]\n"
	groupGrant    = "  - file: [/etc/sudoers.d/admin: {content: \"%crew ALL=(ALL) NOPASSWD: ALL\\n\"}]\n"

	failsCheck = "  - file: [/etc/bad: {content: a}]\nchecks: {good: {command: test ! -e /etc/bad, patience: 10ms}}\n"
	opensPort  = "  - exec: [open: {command: iptables -D INPUT -p tcp --dport 2222 -j REJECT, undo: iptables -I INPUT -p tcp --dport 2222 -j REJECT}]\n"
	closesPort = "  - exec: [close: {command: iptables -I INPUT -p tcp --dport 22 --syn -j REJECT}]\n"

	cutOff = "  - exec: [cut: {command: /usr/local/bin/cut-off, undo: skip}]\n"
	killed = "  - exec: [kill: {command: /usr/local/bin/kill-run, undo: skip}]\n"
)

// startWalled boots a machine whose firewall also filters loopback, where its operator logs in as admin@h.
func startWalled(t *testing.T) box {
	t.Helper()
	b := box{Machine: machine.StartOffline(t)}
	b.Shell(t, `printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d`)
	b.Install(t, "openssh-server openssh-client sudo ufw iptables")
	b.Shell(t, `echo "127.0.1.1 $(hostname)" >>/etc/hosts
		useradd -m op; useradd -m -p '*' admin; echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin; chmod 440 /etc/sudoers.d/admin
		runuser -u op -- ssh-keygen -q -t ed25519 -N '' -f /home/op/.ssh/id_ed25519
		for home in /root /home/admin; do mkdir -p $home/.ssh; cp /home/op/.ssh/id_ed25519.pub $home/.ssh/authorized_keys; done; chown -R admin /home/admin
		echo "127.0.0.1 $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/home/op/.ssh/known_hosts
		printf 'HostName 127.0.0.1\nUser admin\nKexAlgorithms curve25519-sha256\n' >/home/op/.ssh/config
		echo 'ListenAddress 127.0.0.1' >/etc/ssh/sshd_config.d/z.conf
		install -m 666 /dev/null /var/log/logins; echo 'echo >>/var/log/logins x' >/etc/ssh/sshrc
		systemctl start systemd-user-sessions.service ssh.service
		sed -i '/-i lo -j ACCEPT/d' /etc/ufw/before.rules; sed -i s/^IPV6=yes/IPV6=no/ /etc/default/ufw; sed -i s/^LOGLEVEL=.*/LOGLEVEL=off/ /etc/ufw/ufw.conf
		ufw allow 22/tcp; ufw allow 2222/tcp; ufw --force enable
		cat >/usr/local/bin/cut-off <<'E'
#!/bin/sh
ss -Htn state established sport = :22 | while read -r _ _ _ peer; do iptables -I INPUT -p tcp --sport "${peer##*:}" -j DROP; done
E
		printf '#!/bin/sh\nkill -KILL $PPID\n' >/usr/local/bin/kill-run; chmod +x /usr/local/bin/cut-off /usr/local/bin/kill-run`)
	return b
}

// applying returns the script that applies some resources under a name of their own.
func applying(name, resources, command string) string {
	return "mkdir -p " + name + "; cd " + name + "; cat >settle.yaml <<'E'\nresources:\n" + resources + "E\n" + command
}

func TestLoginAfterARun(t *testing.T) {
	if testing.Short() {
		t.Skip("installs sshd and ufw")
	}
	b := startWalled(t)
	const apply, hasty = "settle apply --ssh h --sudo", "SETTLE_TEST_BEAT=200ms settle apply --ssh h --sudo"
	const undone = `(^|[^t].)undone` // "not undone" does not count
	for _, c := range []struct {
		name, resources, command string
		code                     int
		says                     []string
	}{
		{"converged", harmless, apply + "; : >/var/log/logins; " + apply + "; wc -l /var/log/logins", 0, []string{`^1 /var`}},
		{"port", wrongPort, hasty, 1, []string{`Connection refused.*--next-login`, undone}},
		{"users", wrongUsers, apply + " --ssh admin@h --batch 1 --max-failures 1", 1, []string{`Permission denied`, undone, `^admin@h +not started: the run was undone on h`}},
		{"shared", lostKey, "SETTLE_SSH='ssh -oControlMaster=auto -oControlPath=~/master' " + apply, 1, []string{`Permission denied`, undone}},
		{"unread", unreadUsers, apply + " --only file#/etc/ssh/sshd_config.d/users.conf", 1, []string{`AllowUsers in sshd_config keeps`, `undone.*admin passes again`}},
		{"client", strings.Replace(unreadUsers, "amdin", "admin@192.0.2.9", 1), apply, 1, []string{`admin cannot log in again`, `undone.*sudo passes again`}},
		{"address", unreadAddress, apply, 1, []string{`no address of this machine`, undone}},
		{"completed", groupGrant, apply + "; echo '  - group: [crew: {}]\n  - user: [admin: {groups: [crew]}]' >>settle.yaml; settle plan --ssh h --sudo; " + apply, 0, []string{undone, `sudoers.d/admin +would change`, `^h +3 changed`}},
		{"grant", lostGrant, apply, 1, []string{undone}},
		{"command", byCommand, hasty, 1, []string{`has reloaded sshd`, `login passes again`}},
		{"next-grant", noRoot + lostGrant, "settle apply --ssh root@h --next-login admin@", 1, []string{`the next login needs sudo`, undone}},
		{"next-unread", strings.Replace(unreadUsers, "amdin", "admin@192.0.2.9", 1), "settle apply --ssh root@h --next-login admin@", 1, []string{`keeps admin out`, undone}},
		{"cut", cutOff, hasty, 0, []string{`logging in anew`, `^h +1 changed`}},
		{"cut-port", cutOff + wrongPort, hasty, 1, []string{`no new login came`, undone}},
		{"cut-key", cutOff + lostKey, hasty, 1, []string{`a new login is refused`, `undone.*login passes again`}},
		{"firewall", closedPort, hasty, 1, []string{`timed out`, undone}},
		{"killed", wrongPort + killed, hasty, 1, []string{`the run was killed`, undone}},
	} {
		isOpen := t.Run(c.name, func(t *testing.T) {
			b.expect(t, applying(c.name, c.resources, c.command), c.code, c.says...)
			b.expect(t, waitFor+"waitfor 'ssh -qoConnectTimeout=5 h sudo -n true'", 0)
			b.Shell(t, waitFor+`waitfor '! find /etc/systemd /var/lib/settle-ssh -name "*login-*" | grep -q .'`)
		})
		if !isOpen {
			return
		}
	}
	t.Run("a timer keeps the hold after another edit", func(t *testing.T) {
		b.expect(t, "cd unread; echo '  - file: [/etc/other: {content: a}]' >>settle.yaml; "+apply+" --only file#/etc/other", 0)
		b.Shell(t, `cd /var/lib/settle-ssh/sites/unread; sed -i 's/amdin/& joiner/' settle.yaml; /share/settle apply | grep 'had locked its caller out'
			test ! -e /etc/ssh/sshd_config.d/users.conf`)
	})
	t.Run("moved, and undone for a check", func(t *testing.T) {
		const move = hasty + " --next-login :2222"
		b.Shell(t, "iptables -I INPUT -p tcp --dport 2222 -j REJECT")
		b.expect(t, applying("opened", wrongPort+opensPort+failsCheck, move), 1, `the undo has taken the access`, `undone: exec#open.*login passes again`)
		b.expect(t, "ssh h true", 0)
		b.Shell(t, "iptables -D INPUT -p tcp --dport 2222 -j REJECT")

		b.expect(t, applying("closed", wrongPort+closesPort+failsCheck, move), 1, `undone: file#/etc/bad;`, `not undone: file#sshd.*the login has moved`)
		b.expect(t, "ssh -p 2222 h true", 0)
		b.Shell(t, "iptables -D INPUT -p tcp --dport 22 --syn -j REJECT; rm /etc/ssh/sshd_config.d/port.conf; systemctl restart ssh")
	})
	t.Run("move", func(t *testing.T) {
		moved := "  - file: [sshd: {path: /etc/ssh/sshd_config.d/port.conf, content: \"Port 2222\\nPermitRootLogin no\\n\"}]\n" + reloadSSHD
		b.expect(t, applying("move", moved, "settle apply --ssh root@h --next-login admin@:2222 && ssh -p 2222 h true"), 0, `^root@h +2 changed`)
	})
}

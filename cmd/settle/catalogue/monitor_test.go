//go:build linux

package catalogue_test

import (
	"os"
	"strings"
	"testing"
)

// receive starts a webhook on port 8025 and a mail server on port 2525. Both append to /run/received.
const receive = `systemd-run -q -u receivers -p Type=notify -p NotifyAccess=all python3 /share/receivers.py`

// round makes one round of the monitor main, and prints what has arrived.
const round = `round() { : >/run/received; systemctl start settle-monitor-main; cat /run/received; }
`

// prepareMonitor brings the receivers, and lets df see only /mnt/data: the disk of the machine that runs the test may be full.
func (p project) prepareMonitor(t *testing.T) {
	t.Helper()
	receivers, err := os.ReadFile("testdata/receivers.py")
	if err != nil {
		t.Fatal(err)
	}
	p.Write(t, "receivers.py", string(receivers))
	p.expect(t, `mkdir /mnt/data; mount -t tmpfs -o size=1m tmpfs /mnt/data
printf '#!/bin/sh\nexec /usr/bin/df "$@" /mnt/data\n' >/usr/sbin/df; chmod +x /usr/sbin/df`, 0)
}

// readAlerts returns alerts.md up to its example for an empty directory, with the receiver of the tests.
func readAlerts(t *testing.T) string {
	t.Helper()
	return upTo(t, readGuide(t, "alerts.md", "ntfys://ntfy.sh/YOUR-TOPIC", "ntfy://127.0.0.1:8025/topic"), "## An alert of your own")
}

func (r rental) watch(t *testing.T) {
	t.Helper()
	r.server.prepareMonitor(t)
	r.server.expect(t, receive, 0)
	r.laptop.follow(t, readAlerts(t), nil)
	r.server.expect(t, "cat /run/received", 0, "server.example.org: test message")
}

// breakBaseline breaks the automatic updates, whose alerts wait for days before they are faults. Then it turns the firewall off.
func (r rental) breakBaseline(t *testing.T) {
	t.Helper()
	const check = "/var/lib/settle-ssh/settle check --name server\n"
	r.server.expect(t, `echo 'APT::Periodic::Unattended-Upgrade "0";' >/etc/apt/apt.conf.d/99off; touch /run/reboot-required
. /etc/os-release; printf 'Codename: %s-security\nValid-Until: Mon, 01 Jan 2001 00:00:00 UTC\n' "$VERSION_CODENAME" >/var/lib/apt/lists/0_InRelease
`+check+"rm /etc/apt/apt.conf.d/99off /run/reboot-required /var/lib/apt/lists/0_InRelease", 0,
		"automatic updates are off", "an update needs a reboot", "the index of security updates has expired")
	r.server.expect(t, `. /etc/os-release; echo "Codename: $VERSION_CODENAME-security" >/var/lib/apt/lists/0_InRelease
touch -d '2 days ago' /etc/apt/apt.conf.d/90baseline /var/lib/apt/periodic/update-success-stamp
`+check+"rm /var/lib/apt/lists/0_InRelease", 0, "the index of packages is not updated", "!are off", "!reboot")
	r.server.expect(t, "touch /var/lib/dpkg/updates/tmp.i\n"+check+"rm /var/lib/dpkg/updates/tmp.i", 0, "dpkg was interrupted")
	r.server.expect(t, `mount -t tmpfs none /var/lib/apt/lists; echo 'Codename: former-security' >/var/lib/apt/lists/0_InRelease
printf '#!/bin/sh\necho no; exit 1\n' | tee /usr/sbin/timedatectl >/usr/sbin/systemd-detect-virt; chmod +x /usr/sbin/timedatectl /usr/sbin/systemd-detect-virt
`+check+"umount /var/lib/apt/lists; rm /usr/sbin/timedatectl /usr/sbin/systemd-detect-virt", 0, "no index of security updates for", "the clock is not synchronised")
	r.server.expect(t, `printf '[misnamed]\nenabled = true\n' >/etc/fail2ban/jail.d/mine.conf; ufw default allow
echo 'PermitRootLogin yes' >/etc/ssh/sshd_config.d/0.conf
`+check, 1, "filter.d/misnamed", "iptables allows all ports", "sshd lets root log in")
	r.server.expect(t, "rm /etc/fail2ban/jail.d/mine.conf; ufw default deny; echo 'KbdInteractiveAuthentication yes' >/etc/ssh/sshd_config.d/0.conf\n"+
		strings.TrimSpace(check)+" || rm /etc/ssh/sshd_config.d/0.conf", 0, "through KbdInteractiveAuthentication")
	r.server.expect(t, "echo LogLevel QUIET >/etc/ssh/sshd_config.d/0.conf; /usr/local/lib/settle-alert-logins jails || rm /etc/ssh/sshd_config.d/0.conf", 0, "raise its LogLevel")
	r.server.expect(t, `printf '[DEFAULT]\n_daemon = former\n' >/etc/fail2ban/filter.d/sshd.local
`+strings.TrimSpace(check)+" || rm /etc/fail2ban/filter.d/sshd.local", 0, "does not recognise a failed login")
	r.server.expect(t, `printf 'Match User carl\nKbdInteractiveAuthentication yes\n' >/etc/ssh/sshd_config.d/carl.conf
if /usr/local/lib/settle-alert-logins passwords; then exit 1; fi
echo 'AuthenticationMethods publickey,keyboard-interactive # for any client' >>/etc/ssh/sshd_config.d/carl.conf; /usr/local/lib/settle-alert-logins passwords`, 0, "carl.conf:2")
	r.server.expect(t, `cd /etc/ssh/sshd_config.d; sed -i '$s/#.*/keyboard-interactive/' carl.conf; /usr/local/lib/settle-alert-logins passwords ||
sed -i '$d; 1i AuthenticationMethods publickey,keyboard-interactive publickey' carl.conf; /usr/local/lib/settle-alert-logins passwords`, 0, "carl.conf:2")
	r.server.expect(t, `printf 'Match User carl\n\tPasswordAuthentication yes\n' >/etc/ssh/sshd_config.d/carl.conf; fail2ban-client set sshd delignoreip 203.0.113.10
`+check, 1, "2 faults", "a Match block allows passwords at /etc/ssh/sshd_config.d/carl.conf:2", "fail2ban would ban 203.0.113.10")
	r.server.expect(t, "rm /etc/ssh/sshd_config.d/carl.conf; fail2ban-client set sshd addignoreip 203.0.113.10; "+check, 0)
	r.server.expect(t, "ufw allow from any to any; /usr/local/lib/settle-alert-logins firewall || ufw delete allow from any to any", 0, "a rule of ufw allows all ports")
	r.server.expect(t, "ufw disable; "+strings.TrimSpace(check)+" -q || ufw --force enable", 0, "ufw is off")
	r.server.expect(t, "iptables -P INPUT ACCEPT; iptables -F INPUT; "+check, 1, "ufw is off")
	r.laptop.expect(t, "settle apply; settle check", 0)
}

// addOutsider makes an account by hand. A test of access that has passed counts for an hour, or until its record is gone.
func (r rental) addOutsider(t *testing.T) {
	t.Helper()
	const check = "/var/lib/settle-ssh/settle check --name server\n"
	// A test in the second of the last change does not count.
	r.server.expect(t, `now=$(date +%s); while [ "$(date +%s)" = "$now" ]; do `+check+"done; "+check, 0)
	r.server.expect(t, "useradd -m -s /bin/sh -G sudo -p x eve; install -D -o eve key ~eve/.ssh/authorized_keys; echo 'eve ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/eve\n"+check, 0)
	r.server.expect(t, "rm /var/lib/settle/server/answers\n"+check, 1, "check:settle/others", "eve can become root")
	r.server.expect(t, "rm /etc/sudoers.d/eve; userdel eve\n"+check, 0)
}

func TestMonitor(t *testing.T) {
	t.Parallel()
	m := boot(t, "python3-aiosmtpd")
	m.Download(t, "apprise ca-certificates")
	p := newProject(t, m, "shop", "monitor")
	p.prepareMonitor(t)
	p.expect(t, "echo hidden-word >/srv/word", 0)
	declare := func(to, more string) {
		p.save(t, "settle.yaml", `edition: 3
name: shop
prune: true
vars: {word: {default: hidden-word, secret: true}}
checks: {web: {command: systemctl is-active web, covers: service#web, patience: 0}}
alerts: {queue: "sh -c 'test ! -e /srv/long || ! echo queue of $(cat /srv/word) is long'"}
resources:
- file: [/etc/systemd/system/web.service: {content: "[Service]\nExecStart=/bin/sleep infinity\n"}]
- service: [web: {steady: 0}]
- monitor: [main: {to: "`+to+`", heartbeat: "http://127.0.0.1:8025/beat"`+more+`}]
`)
	}
	const hook = "ntfy://127.0.0.1:8025/secret-topic"

	declare(hook, "")
	p.expect(t, receive+"; touch /run/refuse; settle apply -v", 1, "the message was not delivered", "503", "!secret-topic")
	p.expect(t, "rm /run/refuse; settle apply --strict; settle apply --detailed-exitcode; cat /run/received", 0, "test message", "GET /beat")
	p.expect(t, round+"round; round; settle check", 0, "GET /beat", "!POST", "ok  8 questions")

	t.Log("one cause gives one message, in the second round")
	p.expect(t, round+"systemctl stop web; round", 0, "!POST")
	p.expect(t, round+"round", 0, "1 new fault", "service#web: web.service: inactive", "sudo settle check --name shop", "!check:web", "GET /beat")
	p.expect(t, round+"round; round", 0, "!POST")

	t.Log("it outlasts a reboot, and has a reminder after a day and then after a week")
	const age = `age() { python3 -c 'import json, sys; w = json.load(open(sys.argv[1])); w["service#web"]["told"] -= 86400 * int(sys.argv[2]); json.dump(w, open(sys.argv[1], "w"))' /run/settle-monitor/main.json $1; }
`
	p.expect(t, round+"rm -r /run/settle-monitor; round; round", 0, "!POST")
	p.expect(t, round+age+"age 1; round", 0, "still 1 fault")
	p.expect(t, round+age+"age 6; round", 0, "!POST")
	p.expect(t, round+age+"age 1; round", 0, "still 1 fault")

	t.Log("a pause holds new messages back")
	p.expect(t, round+"settle pause -q; touch /srv/long; round; round; settle resume -q", 0, "!POST", "GET /beat")

	t.Log("a message that was not delivered is tried again, and the heartbeat waits for it")
	p.expect(t, round+"round >/dev/null; touch /run/refuse; : >/run/received; systemctl start settle-monitor-main || cat /run/received", 0, "failed", "!GET /beat")
	p.expect(t, "settle check", 1, "the last round has failed")
	p.expect(t, round+"rm /run/refuse; round", 0, "alert:queue: queue of *** is long", "!service#web", "GET /beat")
	p.expect(t, round+"rm /srv/long; systemctl start web; round; round", 0, "2 faults gone", "No fault is left.")

	t.Log("it works while the state and its own record cannot be written")
	const fill = `cp -a /var/lib/settle /var/lib/settle-monitor /mnt/data
for dir in settle settle-monitor; do mount --bind /mnt/data/$dir /var/lib/$dir; done; cat /dev/zero >/mnt/data/big || :
`
	p.expect(t, round+fill+"round; round; round; echo end", 0, "/mnt/data is 100% full")
	p.expect(t, round+"round", 0, "!POST")
	p.expect(t, round+"rm /mnt/data/big; round; round; umount /var/lib/settle /var/lib/settle-monitor", 0, "1 fault gone")

	t.Log("mail, and ignore")
	declare("mailto://127.0.0.1:2525?from=monitor@example.org&to=ana@example.org", ", ignore: ['alert:qu*']")
	p.expect(t, "settle apply; cat /run/received", 0, "MAIL ana@example.org", "test message")
	p.expect(t, round+"touch /srv/long; systemctl stop web; round; round", 0, "MAIL ana@example.org", "service#web", "!alert:queue")

	t.Log("the monitor tells when it cannot ask")
	p.expect(t, round+"mv /usr/bin/settle /srv; round; round; mv /srv/settle /usr/bin", 0, "settle check gives no answer", "!gone")

	p.declare(t)
	p.expect(t, "settle apply --prune; test ! -e /etc/settle-monitor/main.to; settle check", 0, "0 questions")
	p.runCases(t, "monitor")
}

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

// readAlerts returns monitoring.md up to its example for an empty directory, with the receiver of the tests.
func readAlerts(t *testing.T) string {
	t.Helper()
	page := readGuide(t, "monitoring.md", "ntfys://ntfy.sh/YOUR-TOPIC", "ntfy://127.0.0.1:8025/topic",
		"https://hc-ping.com/YOUR-CHECK", "http://127.0.0.1:8025/beat")
	return upTo(t, page, "## An alert of your own")
}

func (r rental) watch(t *testing.T) {
	t.Helper()
	r.server.prepareMonitor(t)
	r.server.expect(t, receive, 0)
	r.laptop.follow(t, readAlerts(t), nil)
	r.server.expect(t, "cat /run/received", 0, "server.example.org: test message", "GET /beat")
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
	r.server.expect(t, `mount -t tmpfs none /var/lib/apt/lists; echo 'Codename: former-security' >/var/lib/apt/lists/0_InRelease
printf '#!/bin/sh\necho no; exit 1\n' | tee /usr/sbin/timedatectl >/usr/sbin/systemd-detect-virt; chmod +x /usr/sbin/timedatectl /usr/sbin/systemd-detect-virt
`+check+"umount /var/lib/apt/lists; rm /usr/sbin/timedatectl /usr/sbin/systemd-detect-virt", 0, "no index of security updates for", "the clock is not synchronised")
	r.server.expect(t, `printf '[misnamed]\nenabled = true\n' >/etc/fail2ban/jail.d/mine.conf; ufw default allow
echo 'PermitRootLogin yes' >/etc/ssh/sshd_config.d/0.conf
`+check, 1, "filter.d/misnamed", "iptables allows all ports", "sshd lets root log in")
	r.server.expect(t, "rm /etc/fail2ban/jail.d/mine.conf; ufw default deny; echo 'KbdInteractiveAuthentication yes' >/etc/ssh/sshd_config.d/0.conf\n"+
		strings.TrimSpace(check)+" || rm /etc/ssh/sshd_config.d/0.conf", 0, "through KbdInteractiveAuthentication")
	r.server.expect(t, "(echo LogLevel QUIET; echo Match LocalPort 2222) >/etc/ssh/sshd_config.d/0.conf; /usr/local/lib/settle-alert-logins jails || rm /etc/ssh/sshd_config.d/0.conf", 0, "raise its LogLevel")
	r.server.expect(t, `printf '[DEFAULT]\n_daemon = former\n' >/etc/fail2ban/filter.d/sshd.local
`+strings.TrimSpace(check)+" || rm /etc/fail2ban/filter.d/sshd.local", 0, "does not recognise a failed login")
	r.server.expect(t, `useradd -p x carl; printf 'Match User carl\nKbdInteractiveAuthentication yes\n' >/etc/ssh/sshd_config.d/carl.conf
if /usr/local/lib/settle-alert-logins passwords; then exit 1; fi
echo 'AuthenticationMethods publickey,keyboard-interactive' >>/etc/ssh/sshd_config.d/carl.conf; /usr/local/lib/settle-alert-logins passwords`, 0, "passwords for carl")
	r.server.expect(t, `cd /etc/ssh/sshd_config.d; sed -i '$s/$/ keyboard-interactive/' carl.conf; /usr/local/lib/settle-alert-logins passwords ||
sed -i '$d; 1i AuthenticationMethods publickey,keyboard-interactive publickey' carl.conf; /usr/local/lib/settle-alert-logins passwords`, 0, "passwords for carl")
	for match, place := range map[string]string{"LocalPort 2222": "port 2222", "LocalAddress 203.0.113.1": "on 203.0.113.1 port"} {
		r.server.expect(t, `printf 'Port 22\nPort 2222\nMatch `+match+`\nPasswordAuthentication yes\n' >/etc/ssh/sshd_config.d/carl.conf
/usr/local/lib/settle-alert-logins passwords`, 1, place)
	}
	for _, script := range []string{"logins", "baseline", "fail2ban"} {
		r.server.expect(t, "/usr/local/lib/settle-alert-"+script+" jail", 1, "unknown question: jail")
	}
	r.server.expect(t, `printf 'Match User carl\n\tPasswordAuthentication yes\n' >/etc/ssh/sshd_config.d/carl.conf; fail2ban-client set sshd delignoreip 203.0.113.10
`+check, 1, "2 faults", "a Match block of sshd allows passwords for carl", "fail2ban would ban 203.0.113.10")
	r.server.expect(t, "userdel carl; rm /etc/ssh/sshd_config.d/carl.conf; fail2ban-client set sshd addignoreip 203.0.113.10; "+check, 0)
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
		p.save(t, "settle.yaml", `name: shop
prune: true
vars: {word: {default: hidden-word, secret: true}}
checks: {web: {command: systemctl is-active web, covers: service#web, patience: 0}}
alerts: {queue: "sh -c 'test ! -e /srv/long || ! echo queue of $(cat /srv/word) is long'"}
resources:
- file: [/etc/systemd/system/web.service: {content: "[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n"}]
- service: [web: {steady: 0, enable: true}]
- monitor: [main: {to: "`+to+`", heartbeat: "http://127.0.0.1:8025/beat"`+more+`}]
`)
	}
	const hook = "ntfy://127.0.0.1:8025/secret-topic"

	declare(hook, "")
	p.expect(t, receive+"; touch /run/refuse; settle apply -v", 1, "the message was not delivered", "503", "!secret-topic")
	p.expect(t, "rm /run/refuse; settle apply --strict; settle apply --detailed-exitcode; cat /run/received", 0, "test message", "GET /beat")
	p.expect(t, round+"round; round; settle check", 0, "GET /beat", "!POST", "ok  11 questions")

	t.Log("one cause gives one message, in the second round")
	p.expect(t, round+"systemctl stop web; round", 0, "!POST")
	p.expect(t, round+"round", 0, ": web.service: inactive\nweb.service: inactive; see systemctl status web.service [service#web]\n",
		"sudo settle check --name shop", "!check:web", "GET /beat")
	p.expect(t, round+"round; round", 0, "!POST")

	t.Log("it outlasts a reboot, and has a reminder after a day and then after a week")
	const age = `age() { python3 -c 'import json, sys
record = json.load(open(sys.argv[1]))
seconds = 3600 * int(sys.argv[2])
record["watches"]["service#web"]["told"] -= seconds
record["watches"]["service#web"]["since"] -= seconds
if record["busy_since"]:
    record["busy_since"] -= seconds
json.dump(record, open(sys.argv[1], "w"))' /run/settle-monitor/main.json $1; }
`
	p.expect(t, round+"rm -r /run/settle-monitor; round; round", 0, "!POST")
	p.expect(t, round+age+"age 24; round", 0, ": still: web.service: inactive\n")
	p.expect(t, round+age+"age 144; round", 0, "!POST")
	p.expect(t, round+age+"age 24; round", 0, ": still: web.service: inactive\n")

	t.Log("a pause holds new messages back, but for four hours at most")
	p.expect(t, "settle pause --for 14d", 0, "the pause also silences the monitor")
	p.expect(t, round+age+"touch /srv/long; round; round; age 3; round", 0, "!POST", "GET /beat")
	p.expect(t, round+age+"age 1; round; round; settle resume -q", 0, ": queue of *** is long\n")
	p.expect(t, round+"rm /srv/long; round; round; touch /srv/long", 0, "gone after")

	t.Log("a message that was not delivered is tried again, and the heartbeat waits for it")
	p.expect(t, round+"round >/dev/null; touch /run/refuse; : >/run/received; systemctl start settle-monitor-main || cat /run/received", 0, "failed", "!GET /beat")
	p.expect(t, "settle check", 1, "the last round has failed")
	p.expect(t, round+"rm /run/refuse; round", 0, "queue of *** is long [alert:queue]", "!service#web", "GET /beat")
	p.expect(t, round+"rm /srv/long; systemctl start web; round; round", 0,
		": gone after 8 days: web.service: inactive (and 1 more)\n", "queue of *** is long [alert:queue]", "No fault is left.")

	t.Log("a disabled unit is a fault, and hides nothing")
	p.expect(t, round+"systemctl disable web; round; round", 0, "web.service is disabled", "[disabled:service#web]")
	p.expect(t, round+"systemctl stop web; round; round", 0, "[service#web]", "!gone")

	t.Log("what the role of 0.6 has told is not told again")
	p.expect(t, round+`systemctl enable web; rm -r /run/settle-monitor
echo "{\"service#web\": {\"rounds\": 0, \"told\": $(date +%s), \"reminders\": 0}}" >/var/lib/settle-monitor/main.json
round; round`, 0, "!POST")
	p.expect(t, round+"systemctl start web; round; round", 0, "gone after", "[service#web]")

	p.fillDisks(t)

	t.Log("mail, and ignore")
	declare("mailto://127.0.0.1:2525?from=monitor@example.org&to=ana@example.org", ", ignore: ['alert:qu*']")
	p.expect(t, "settle apply; cat /run/received", 0, "MAIL ana@example.org", "test message")
	p.expect(t, round+"touch /srv/long; systemctl stop web; round; round", 0, "MAIL ana@example.org", "service#web", "!alert:queue")

	t.Log("the monitor tells when it cannot ask")
	p.expect(t, round+"mv /usr/bin/settle /srv; round; round; mv /srv/settle /usr/bin", 0, "settle check gives no answer", "!gone", "!GET /beat")
	p.expect(t, round+"mv /var/lib/settle/shop/questions /srv; round; mv /srv/questions /var/lib/settle/shop", 0, "!GET /beat")

	t.Log("each hold gets a message, and ignoring run:held hides them all")
	hold := func(name string) string {
		return "echo '- file: [/srv/" + name + ": {content: new}]' >>settle.yaml; settle apply || true; settle undo --yes; "
	}
	declare(hook, "")
	p.expect(t, round+"rm /srv/long; settle apply; "+hold("first")+"round; round", 0, "[run:held]")
	p.expect(t, round+hold("second")+"round; round", 0, "file#/srv/second was undone", "[run:held:")
	p.expect(t, round+`sed -i 's/heartbeat:/ignore: ["run:held"], &/' settle.yaml; `+"settle apply || true; "+hold("third")+"round; round", 0, "!POST")

	t.Log("a unit for which systemctl enable makes no link is no fault")
	p.declare(t, `file: [/etc/systemd/system/self.service: {content: "[Service]\nExecStart=/bin/true\n[Install]\nAlias=self.service\n"}]`,
		"service: [self: {ensure: any, enable: true}]")
	p.expect(t, "settle apply --prune; systemctl is-enabled self || settle check", 0, "disabled\n", "ok  1 question")

	p.declare(t)
	p.expect(t, "settle apply --prune; test ! -e /etc/settle-monitor/main.to; settle check", 0, "0 questions")
	p.runCases(t, "monitor")
}

// fillDisks needs the monitor main without a fault, and leaves it so.
func (p project) fillDisks(t *testing.T) {
	t.Helper()
	t.Log("a disk tells at over 90 % and again at 98 %, also while the state and one record cannot be written")
	p.expect(t, round+`cp -a /var/lib/settle /var/lib/settle-monitor /mnt/data
for dir in settle settle-monitor; do mount --bind /mnt/data/$dir /var/lib/$dir; done
head -c $(($(stat -fc '%a * %S' /mnt/data) - 60000)) /dev/zero >/mnt/data/big; round; round`, 0, "[alert:monitor#main/other_disks]", "!full_other_disks")
	p.expect(t, round+"cat /dev/zero >>/mnt/data/big || round; round", 0, ": /mnt/data is 100% full\n", "[alert:monitor#main/full_other_disks]")
	p.expect(t, round+"round", 0, "!POST", "GET /beat")

	t.Log("without a place for its count, the monitor sends no heartbeat")
	p.expect(t, `mount --bind /mnt/data/settle-monitor /run/settle-monitor; : >/run/received
systemctl start settle-monitor-main || cat /run/received`, 0, "failed", "!GET /beat")

	t.Log("it counts in /var/lib while /run is full")
	p.expect(t, round+"umount /var/lib/settle /var/lib/settle-monitor; systemctl stop web; round; round", 0, "[service#web]", "GET /beat")
	p.expect(t, round+"umount /run/settle-monitor; rm /mnt/data/big; systemctl start web; round; round", 0, "No fault is left.")

	t.Log("a volume is a fault when it is read-only, unless fstab says so")
	p.expect(t, "mount -o remount,bind,ro /mnt/data; settle check", 0)
	p.expect(t, "echo 'none /mnt/data tmpfs errors=remount-ro' >>/etc/fstab; settle check", 1, "/mnt/data has become read-only")
	p.expect(t, "sed -i '$s/errors=remount-ro/ro/' /etc/fstab; settle check; sed -i '$d' /etc/fstab; mount -o remount,bind,rw /mnt/data", 0)
}

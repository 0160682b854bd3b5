package ssh

import (
	"regexp"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// accessShell has the functions of these tests. The office is a network namespace inside the machine.
const accessShell = `export PATH=/share:$PATH; unset SSH_CONNECTION SSH_CLIENT SUDO_USER; mkdir -p /root/site; cd /root/site
OFFICE="ip netns exec office ssh -F/dev/null -oBatchMode=yes -oConnectTimeout=30 -oStrictHostKeyChecking=no \
  -oUserKnownHostsFile=/dev/null -oKexAlgorithms=^curve25519-sha256"
enter() { echo secret | $OFFICE -q -i "$1.key" -p "${PORT:-22}" "$1@203.0.113.1" sudo -S id -u 2>/dev/null | grep -qx 0; }
listens() { timeout 60 sh -c 'until ss -Hltn | grep -q .; do sleep 0.05; done'; }
reload() { systemctl reset-failed ssh; systemctl restart ssh; }
conf() { printf '%s\n' "$@" >/etc/ssh/sshd_config.d/00.conf; reload; }
rules() { nft "table inet t { chain c { type filter hook input priority 0; $1; }; }"; }
`

const accessSetup = `
echo "127.0.1.1 $(hostname)" >>/etc/hosts
ip netns add office
ip link add wan type veth peer name uplink netns office
ip link add lan type veth peer name lan-peer
ip address add 203.0.113.1/24 dev wan; ip address add 2001:db8::1/64 dev wan nodad; ip link set wan up
ip -n office address add 203.0.113.10/24 dev uplink; ip -n office link set uplink up
for name in ana ben eve; do ssh-keygen -qN '' -t ed25519 -C '' -f $name.key; done
sed -i /pam_systemd/d /etc/pam.d/common-session # an admin who has just logged in could not be removed
systemctl start systemd-user-sessions ssh
`

// settle access stores nothing.
func TestAccess(t *testing.T) {
	t.Parallel()
	m := machine.StartOffline(t)
	m.Install(t, "openssh-server sudo iproute2 nftables iptables ufw libpam-systemd")
	m.Shell(t, accessShell+accessSetup)
	t.Run("keys", func(t *testing.T) { tryKeys(t, m) })
	t.Run("runs", func(t *testing.T) { tryRunsWithAccess(t, m) })
	t.Run("rows", func(t *testing.T) { tryRowsOfAccess(t, m) })
	t.Run("outsiders", func(t *testing.T) { tryOutsiders(t, m) })
	t.Run("traces", func(t *testing.T) { tryTracesOfAccess(t, m) })
	t.Run("firewalls", func(t *testing.T) { tryUndoOfFirewalls(t, m) })
}

func expectMatch(t *testing.T, situation, out string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		pattern, isUnwanted := strings.CutPrefix(pattern, "NOT ")
		if regexp.MustCompile("(?m)"+pattern).MatchString(out) == isUnwanted {
			t.Errorf("%s: want a match of %q to be %t:\n%s", situation, pattern, !isUnwanted, out)
		}
	}
}

const asksForPassword = "echo ana:secret | chpasswd; echo 'ana ALL=(ALL) ALL' >/etc/sudoers.d/zz; "

// accessRows each change the machine by hand. A real login has to agree with the row of ana, unless the row is about a later time.
var accessRows = []struct {
	change, want string
	logsIn       bool
	isAboutLater bool
}{
	{change: ":", want: "root"},
	{change: ":", want: "root", logsIn: true},
	{change: "conf 'AllowUsers ana@203.0.113.10' 'MaxAuthTries 1' 'KexAlgorithms sntrup761x25519-sha512@openssh.com'", want: "root"},
	{change: "conf 'AllowUsers ana,ben'", want: `no: sshd refuses the user \(AllowUsers\)`},
	{change: "conf 'Match Address 203.0.113.0/24' 'PubkeyAuthentication no'", want: "no: sshd takes no keys"},
	{change: "conf 'ForceCommand /bin/false'", want: `no: sshd gives no shell \(ForceCommand\)`},
	{change: "conf 'Ciphers 3des-cbc'", want: "no: sshd offers only outdated algorithms"},
	{change: "conf 'ListenAddress 127.0.0.1'", want: "no: sshd listens only on 127.0.0.1:22"},
	{change: "conf 'AuthorizedKeysFile none' 'TrustedUserCAKeys /root/site/eve.key.pub'", want: "unknown: .*certificate"},
	{change: "echo ListenAddress 127.0.0.1 >/etc/ssh/sshd_config.d/00.conf", want: "no: after the next start of sshd", isAboutLater: true},
	{change: "echo Prot 22 >/etc/ssh/sshd_config.d/00.conf", want: "no: sshd refuses its configuration", isAboutLater: true},
	{change: "rm /etc/systemd/system/multi-user.target.wants/ssh.service /etc/systemd/system/sshd.service; systemctl daemon-reload", want: "no: sshd does not start at boot", isAboutLater: true},
	{change: "systemctl stop ssh", want: "no: sshd does not listen"},
	{change: "systemctl stop ssh; systemctl start ssh.socket", want: "root"},
	{change: "chmod 777 ~ana", want: "no: sshd accepts no key .*bad ownership or modes"},
	{change: `sed -i 's/^ssh-/from="192.0.2.1" &/' ~ana/.ssh/authorized_keys`, want: "no: .*not from a permitted host"},
	{change: `sed -i 's/^ssh-/command="true" &/' ~ana/.ssh/authorized_keys`, want: "no: the user has no key for a shell"},
	{change: "usermod -e 1 ana", want: "no: the account is locked"},
	{change: "echo 'ana ALL=(ALL) !ALL' >/etc/sudoers.d/zz", want: "no: sudo gives the user no shell$"},
	{change: "echo 'ana ALL=(ALL) ALL' >/etc/sudoers.d/zz", want: "no: sudo asks for a password"},
	{change: "printf 'Defaults rootpw\nana ALL=(ALL) ALL\nana ALL=NOPASSWD: /bin/true\n' >/etc/sudoers.d/admins; usermod -p '*' root", want: "no: sudo asks for the password of root"},
	{change: "printf 'Defaults>root !authenticate\nana ALL=(ALL) ALL\n' >/etc/sudoers.d/zz", want: "root"},
	{change: "usermod -e 1 root", want: "root"},
	{change: "usermod -e 1 root; echo ana:secret | chpasswd; echo 'anna ALL=(ALL) ALL' >/etc/sudoers.d/admins", want: "no: sudo gives the user no shell$"},
	{change: "conf 'KbdInteractiveAuthentication yes' 'AuthenticationMethods keyboard-interactive,publickey'", want: "unknown: .*another factor"},
	{change: "echo account required pam_acess.so >>/etc/pam.d/sshd", want: "no: the login is refused .*PAM", logsIn: true},
	{change: "echo session required pam_limts.so >>/etc/pam.d/sshd", want: "no: .*pam_open_session", logsIn: true},
	{change: "echo account required pam_acess.so >>/etc/pam.d/sudo", want: "no: .*sudo", logsIn: true},
	{change: asksForPassword, want: "root", logsIn: true},
	{change: asksForPassword + "chmod u-s /usr/bin/sudo", want: "no: .*setuid", logsIn: true},
	{change: asksForPassword + "sed -i s/common-auth/common-ath/ /etc/pam.d/sudo", want: "no: .*unable to initialize PAM", logsIn: true},
	{change: `rules 'iif lan reject; iif wan ip saddr 203.0.113.10 accept; reject'`, want: "root"},
	{change: "rules 'ip saddr 203.0.113.11 accept; reject'", want: "no: the firewall closes port 22"},
	{change: "rules accept; iptables -A INPUT -m recent --set -j REJECT", want: "no: the firewall closes port 22"},
	{change: "nft 'table ip filter { chain in { type filter hook input priority 0; tcp dport { 22, 23 } reject; }; }'", want: "no: the firewall"},
}

const accessReset = `nft flush ruleset; rm -f /etc/sudoers.d/zz /etc/sudoers.d/ana; chmod u+s /usr/bin/sudo; tar -C / -xf saved.tar; systemctl stop ssh.socket
systemctl show -p UnitFileState ssh | grep -q =enabled || systemctl daemon-reload; conf
`

func tryRowsOfAccess(t *testing.T, m *machine.Machine) {
	t.Helper()
	m.Shell(t, accessShell+`rm /etc/ssh/sshd_config.d/*; tar -C / -cf saved.tar home/ana etc/shadow etc/sudoers.d etc/pam.d etc/systemd/system
echo '{vars: {login: false}, access: {admins: ana, from: [203.0.113.10, "2001:db8::10"], login: "${var.login}"}}' >rows.yaml`)
	for _, row := range accessRows {
		test := "settle access rows.yaml"
		if row.logsIn {
			test += " --var login=true"
		}
		out, _ := m.Run(t, "sh", "-c", accessShell+accessReset+row.change+"\n"+test+"; enter ana && echo entered")
		entered := "NOT ^entered"
		if row.want == "root" || row.isAboutLater {
			entered = "^entered"
		}
		expectMatch(t, row.change, out, `^ana +203.0.113.10 +`+row.want, entered)
	}
	out := m.Shell(t, accessShell+accessReset+`rules 'meta nfproto ipv4 drop'; settle access rows.yaml; echo "one address: $?"
rules 'tcp dport 22 accept; drop'; settle access rows.yaml | sed 's/^/without ICMPv6: /'
nft flush ruleset; ip route add 2001:db8::10 via 2001:db8::2
nft 'table ip6 t { chain c { type filter hook prerouting priority 0; fib saddr . iif oif missing drop; }; }'; settle access rows.yaml | sed 's/^/by a gateway: /'
rules drop; settle access rows.yaml -o json || echo "none: $?"; nft flush ruleset
setpriv --bounding-set -sys_admin settle access rows.yaml; echo "unknown: $?"`)
	expectMatch(t, "exit codes", out, `^ana +2001:db8::10 +root`, "one address: 0", "without ICMPv6: .*::10 +no", "by a gateway: .*::10 +root",
		`"result": "no"`, "none: 1", "unknown: .*no namespaces", "unknown: 0")
}

// tryTracesOfAccess looks for what fail2ban would count, and for what is left when settle is killed beside a private sshd.
func tryTracesOfAccess(t *testing.T, m *machine.Machine) {
	t.Helper()
	counted := m.Shell(t, accessShell+accessReset+asksForPassword+`printf 'auth [success=1 default=ignore] pam_unix.so\nauth [default=die] pam_faillock.so authfail\nauth required pam_permit.so\n' >/etc/pam.d/common-auth
settle access rows.yaml --var login=true; faillock --user ana; echo by hand; runuser -u ana -- sudo -S true </dev/null || faillock --user ana
`+accessReset)
	// faillock marks each failure that it has counted with SVC.
	expectMatch(t, "a prompt of sudo counts as no failure", counted, "^ana +203.0.113.10 +root", `NOT (?s)SVC.*by hand`, `(?s)by hand.*SVC`)
	out := m.Shell(t, accessShell+`systemctl start dbus systemd-logind; echo session optional pam_systemd.so >>/etc/pam.d/sshd
settle access rows.yaml --var login=true; pgrep -u ana && exit 1
conf 'DenyUsers ana'; echo 'sshd: 203.0.113.10' >/etc/hosts.deny
journalctl --sync; journalctl -q -n1 --cursor-file=cursor >/dev/null
settle access rows.yaml || :
journalctl --sync; journalctl -q --cursor-file=cursor | sed 's/^/logged: /'
: >/etc/hosts.deny; conf 'AuthorizedKeysCommand /usr/bin/pkill -KILL -x settle' 'AuthorizedKeysCommandUser root'; chmod 777 ~ana
look() { ip -o link | cut -d: -f2; ls -A /run /tmp; cat /proc/mounts /etc/pam.d/sudo; lsns -no NS -t net; nft list ruleset; }
rules accept; usermod -e 1 root; look >before
settle access rows.yaml || echo "killed: $?"
timeout 60 sh -c 'while [ "$(pgrep -xc "sshd|sudo|ip|nft")" != 1 ]; do sleep 0.05; done'
look | diff before -`)
	expectMatch(t, "traces", out, "^ana +203.0.113.10 +root", `\(hosts.deny\)`, `\(DenyUsers\)`, "NOT ^logged: .*(203.0.113.10|2001:db8::10)", "killed: 137")
}

package ssh

import (
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// outsidersShell has run, which applies its arguments as entries of a manifest with the keys in $ACCESS, and obey,
// which runs again with the entries that the last run has advised.
const outsidersShell = `mkdir -p ../outsiders; cp *.key *.pub ../outsiders; cd ../outsiders
admin() { echo "user: [$1: {shell: /bin/bash, ssh_keys: ['$(cat ${2:-$1}.key.pub)', $3]}]"; }
lasting='ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIG9/zld9jOt2a414PVXl1tLKMFPu0Br22tcx6VytiRBX' # no run replaces all keys of ana
write() {
  printf '%s\n' "name: ${NAME:-outsiders}" 'prune: true' "access: {admins: [${ADMINS:-ana}], from: [${FROM:-203.0.113.10}], $ACCESS}" resources:
  printf -- '- %s\n' "$(admin ana "$ANA" "$lasting")" "$@"
} >settle.yaml
run() { write "$@"; settle apply $FLAGS >said 2>&1; code=$?; cat said; echo "exit $code"; }
obey() { run "$@" "$(settle access -o json | sed -n 's/.*"suggestion": ".*: - \(.*\)"$/\1/p' | sed 's/\\\(.\)/\1/g' | head -1)"; }
image() { useradd -m -s /bin/bash $1; install -D -o $1 $2.key.pub /home/$1/.ssh/authorized_keys; echo "$1 ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/$1; cp $2.key $1.key; }
stranger() { $OFFICE -q -b 203.0.113.99 -i ana.key ana@203.0.113.1 true && echo the stranger connects; }
motd() { echo "file: [/etc/motd: {content: $1}]"; }
`

// outsiderRuns follow each other. "in:" lists who then really gets root.
var outsiderRuns = []struct {
	situation, script string
	want              []string
}{
	{
		"without others, a leaver with an older account is named once",
		`image old eve; ADMINS='ana, old' run; FLAGS=-q run; echo then; FLAGS=-q run "$(motd a)"`,
		[]string{`old has left admins, and can still become root`, `NOT (?s)then.*old has`, "NOT exit 1", "in: ana old$"},
	},
	{
		"an edit of access fails while a violation stands, and later runs report it as unmet", `ACCESS='others: []'; run; run; settle access; echo "access $?"`,
		[]string{`(?s)check:settle/others +failed.*exit 1.*settle/unmet/access +failed +old can become root over ssh with the key.*exit 1.*violation: old.*access 1`, "NOT undo"},
	},
	{"its advice closes the account", `ACCESS='others: []'; obey; run`, []string{"NOT exit 1", "NOT can become root", "in: ana$"}},
	{
		"a run that causes a violation fails, and stays", `ACCESS='others: []'; run 'user: [old: {locked: false}]'`,
		[]string{"old can become root", "exit 1", "NOT undo", "in: ana old$"},
	},
	{
		"a password counts only while sshd takes it",
		`ACCESS='others: []'; write; rm ~old/.ssh/*; echo old:secret | chpasswd; settle access; conf 'PasswordAuthentication no'; settle access; echo "access $?"`,
		[]string{"violation: old can become root over ssh with a password", "access 0"},
	},
	{
		"a rule of sudo for some commands gives unknown, and the first line of a key counts",
		`echo 'old ALL=(root) NOPASSWD: /bin/su - root' >/etc/sudoers.d/old; install -o old eve.key.pub ~old/.ssh/authorized_keys
mkdir -p /root/.ssh; sed 'h; s/^/command="false" /; G' eve.key.pub >/root/.ssh/authorized_keys; settle access; echo "access $?"
rm /root/.ssh/authorized_keys ~old/.ssh/*; echo 'old ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/old`,
		[]string{"unknown whether old can become root over ssh: sudo lets it run some commands", "access 0"},
	},
	{
		"Match LocalPort locks nobody out", `conf 'PasswordAuthentication no' 'Match LocalPort 2222' 'X11Forwarding no'; settle access; echo "access $?"`,
		[]string{"ana +203.0.113.10 +root", "access 0"},
	},
	{
		"a program for keys gives unknown", `conf 'PasswordAuthentication no' 'AuthorizedKeysCommand /bin/true' 'AuthorizedKeysCommandUser root'; settle access; echo "access $?"; conf; userdel old`,
		[]string{"note: it is unknown whether old can become root over ssh: keys may come from a program", "access 0"},
	},
	{
		"a key that an admin has lost still opens root", `ACCESS='others: [root]'; install -D ana.key.pub /root/.ssh/authorized_keys; run; ANA=ben; run; obey; settle access; echo "access $?"
$OFFICE -q -i ana.key root@203.0.113.1 echo root is open; ANA=; run`,
		[]string{`(?s)exit 0.*the previous key SHA256:\S+ of ana still opens root.*exit 1.*exit 0.*access 0`, "NOT root is open", "in: ana$"},
	},
	{
		"without others, that is said once", `install -D ana.key.pub /root/.ssh/authorized_keys; run; ANA=ben FLAGS=-q run; rm /root/.ssh/authorized_keys; ANA=; run`,
		[]string{`the previous key \S+ of ana still opens root`, "NOT exit 1"},
	},
	{
		"settle undo names a key that returns, which is a violation until the advice closes it",
		`ACCESS='others: []'; run "$(motd a)"; ANA=ben; run "$(motd b)"; both='--only ana --only /etc/motd'
settle undo --dry-run $both; settle undo --yes -q $both >undone 2>&1; cat undone
settle access; echo "access $?"; run "$(motd b)"; eval "$(sed -n 's/.*to close that, run //p' undone)"; enter ana || echo closed
settle access; echo "access $?"; echo "motd $(cat /etc/motd)"; ANA=; FLAGS=-q run "$(motd a)"`,
		[]string{
			`(?s)would be open again: the key SHA256:\S+ of ana; to close that, run settle apply --again --only 'user#ana'.*is open again: the key SHA256:\S+ of ana`,
			`(?s)violation: settle undo has brought back the key.*access 1.*settle/unmet/access +failed +settle undo has brought back.*held: .*exit 1.*closed.*access 0.motd a`,
			`(?s)motd a.*the previous key \S+ opens ana again`, "in: ana$",
		},
	},
	{
		"an apply that declares such a key ends the violation, although it changes nothing",
		`ACCESS='others: []'; ANA=ben run; ANA=; settle undo --yes --only ana; write "$(motd a)"; settle access; echo "access $?"; run "$(motd a)"; settle access; echo "access $?"`,
		[]string{`(?s)access 1.* ?0 changed.*exit 0.*access 0`, "in: ana$"},
	},
	{
		"settle undo names a leaver and a single key, and no note advises to forget them",
		`ACCESS='others: []'; sudo='file: [/etc/sudoers.d/carl: {content: "carl ALL=(ALL) NOPASSWD: ALL\n", mode: "0440"}]'
single="authorized_key: [spare: {user: root, key: '$(cat eve.key.pub)'}]"; cp ben.key carl.key
ACCESS='others: [root]' ADMINS='ana, carl' run "$(admin carl ben)" "$sudo" "$single"; ACCESS='others: [root]'; run
settle undo --yes --only carl --only spare --only /etc/sudoers.d/carl; settle access; run
echo then; FLAGS=--again run; enter carl || echo closed; settle access; echo "access $?"`,
		[]string{
			`is open again: .*the account carl`, `is open again: .*the key SHA256:\S+ of root`, `to close that, .* run settle apply --again, `,
			`violation: carl can become root`, `violation: settle undo has brought back the key \S+, which opens root`,
			`(?s)left behind: .*user#carl.*exit 1.then.*exit 0.closed.*access 0`, "NOT forget",
		},
	},
	{
		"a removed key that another file still has is named once",
		`cp ana.key.pub ~ana/.ssh/authorized_keys2; ANA=ben; FLAGS='-q --again'; run; FLAGS=-q; echo then; run "$(motd c)"; rm ~ana/.ssh/authorized_keys2; ANA=; run`,
		[]string{`the removed key \S+ still opens ana: it is also in /home/ana/.ssh/authorized_keys2`, `NOT (?s)then.*still opens`, `(?s)then.*settle/unmet/user#ana.*exit 1`, "in: ana$"},
	},
	{
		"without only_from, a narrowed rule beside an open one is said once",
		`ufw allow 22 >/dev/null; FLAGS=-q run "$narrow" "$ufw"; echo then; FLAGS=-q run "$narrow" "$ufw" "$(motd d)"; stranger`,
		[]string{`all addresses still reach sshd: port 22 is open through the rule "allow in 22" of ufw`, `NOT (?s)then.*still reach`, "NOT exit 1", "the stranger connects"},
	},
	{
		"with only_from it fails, and its advice closes the port", `ACCESS='only_from: true'; run "$narrow" "$ufw"; obey "$narrow" "$ufw"; stranger`,
		[]string{`(?s)check:settle/only_from +failed.*198.51.100.1 reaches sshd.*exit 1.*exit 0`, "NOT the stranger", "in: ana$"},
	},
	{
		"a network that has left from has to be closed",
		`ACCESS='only_from: true'; ufw allow from 203.0.113.96/28 >/dev/null; FROM='203.0.113.10, 203.0.113.96/28' run "$narrow" "$ufw"; run "$narrow" "$ufw"; obey "$narrow" "$ufw"; stranger`,
		[]string{`(?s)exit 0.*203.0.113.97 reaches sshd: .*"allow in from 203.0.113.96/28".*exit 1.*exit 0`, "NOT the stranger"},
	},
	{
		"a rule of nft is named", `ufw disable >/dev/null; nft flush ruleset; settle access; rules 'ct state established accept; tcp dport 22 accept; reject'; settle access; nft flush ruleset`,
		[]string{"because no rule of a firewall refuses it", `through "tcp dport 22 accept" in the chain c`},
	},
	{
		"the account of an image is locked only when the next login works",
		`image debian eve; NAME=image; ACCESS='others: []'; export SETTLE_SSH="$OFFICE -i ana.key -i eve.key"; lock='user: [debian: {locked: true, require: user#ana}]'
FLAGS='--ssh debian@203.0.113.1 --sudo --next-login nobody@' run "$lock"; enter debian && echo still open; FLAGS='--ssh debian@203.0.113.1 --sudo --next-login ana@' run "$lock"; enter debian`,
		[]string{`(?s)refusing to lock debian.*exit 1.*still open.*exit 0`, "in: ana$"},
	},
	{
		"an admin hands over in one apply",
		`echo 'eva ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/eva; cp eve.key eva.key; NAME=handover; ACCESS='others: []'
export SETTLE_SSH="$OFFICE -i ana.key -i eve.key"; FLAGS='--ssh ana@203.0.113.1 --sudo'; ADMINS='ana, eva' run "$(admin eva eve)"
FLAGS='--ssh eva@203.0.113.1 --sudo --next-login ana@' run; enter eva && echo eva gets in; run; id eva`,
		[]string{`user#eva \(login\) .*expired`, "NOT exit 1", "NOT eva gets in", "no such user"},
	},
}

func tryOutsiders(t *testing.T, m *machine.Machine) {
	t.Helper()
	const firewall = `narrow='ufw_rule: [office: {port: 22, protocol: tcp, from: 203.0.113.10}]'; ufw='ufw: [firewall: {incoming: reject}]'
`
	m.Shell(t, accessShell+`conf; ip -n office address add 203.0.113.99/24 dev uplink; ufw --force reset
rm -f /root/.ssh/authorized_keys; usermod -p '*' root; ! id ben || usermod -e 1 ben
echo 'ana ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ana`)
	for _, run := range outsiderRuns {
		out, _ := m.Run(t, "sh", "-c", accessShell+outsidersShell+firewall+run.script+"\nlistens; echo in: $(for name in ana old debian; do enter $name && echo $name; done)")
		expectMatch(t, run.situation, out, run.want...)
	}
}

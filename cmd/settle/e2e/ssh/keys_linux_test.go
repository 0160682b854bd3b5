package ssh

import (
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

// keysShell has run, which applies its arguments as entries of a manifest, and key, which writes such an entry.
// ssh trusts only the host key that known_host declares.
const keysShell = `export PATH=/share:$PATH; unset SSH_CONNECTION SSH_CLIENT SUDO_USER; mkdir -p /root/keys; cd /root/keys
key() { echo "authorized_key: [$1: {user: ${USER_OF_KEY:-kim}, key: '$(cat $2.pub)', $3}]"; }
write() {
  printf '%s\n' 'prune: true' "$TOP" 'checks: {site: {command: test ! -e /etc/bad, patience: 10ms}}' resources:
  printf -- '- %s\n' "$@" "user: [kim: {$KIM}]"
} >settle.yaml
run() { write "$@"; settle apply $FLAGS; echo "exit $?"; }
enter() { ssh -q -F/dev/null -oBatchMode=yes -oStrictHostKeyChecking=yes -oKexAlgorithms=curve25519-sha256 -i $1 kim@127.0.0.1 true; }
bad='file: [/etc/bad: {content: a}]'
access='access: {admins: [kim], from: [203.0.113.10]}'
`

const keysSetup = `for name in a b c; do ssh-keygen -C $name -qN '' -t ed25519 -f $name; done
echo 'kim ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/kim; chmod 440 /etc/sudoers.d/kim
install -D -m 600 a.pub /root/.ssh/authorized_keys; cp a.pub list; usermod -p '*' root
echo "- known_host: [127.0.0.1: {hash: true, key: $(cat /etc/ssh/ssh_host_ed25519_key.pub)}]" >host.yaml; settle apply host.yaml
`

// keyRuns follow each other. "in:" lists the keys with which kim, the only admin, then really logs in.
var keyRuns = []struct {
	situation, script string
	want              []string
}{
	{
		"root over ssh keeps its last key", `export SSH_CLIENT=x; run "$(USER_OF_KEY=root key root a 'ensure: absent')"; userdel -r kim`,
		[]string{"refusing to revoke the last key: root runs settle", "in:$"},
	},
	{
		"a new admin with a key takes over from root",
		`export SSH_CLIENT=x; KIM='groups: [sudo]'; write 'user: [root: {ssh_keys: []}]' "$(key one a)"; settle plan --out ~/plan && settle apply --plan ~/plan; echo "exit $?"`,
		[]string{"exit 0", "in: a$"},
	},
	{
		"the caller keeps the last key", `export SUDO_USER=kim; KIM='groups: [sudo]'; run "$(key one a 'ensure: absent')"; run`,
		[]string{"failed +refusing to revoke the last key: kim", "(?s)exit 1.*refusing to revoke.*exit 1", "in: a$"},
	},
	{
		"the caller can rotate a key, and takes it back only by force",
		`export SUDO_USER=kim; KIM='groups: [sudo]'; write "$(key one b)"; settle plan --out ~/plan; settle apply --plan ~/plan; enter a || echo rotated; settle undo --yes --only one`,
		[]string{"^rotated", "would lose a key", "in: a b$"},
	},
	{
		"a broken site keeps no pruned key alive", `FLAGS=--again run "$(key one a)" "$(key two b)"; run "$(key one a)" "$bad"`,
		[]string{"undone: file#/etc/bad;", "does not change the access of kim", "in: a$"},
	},
	{"the last key waits for that of the next admin", `run "$(USER_OF_KEY=nosuch key next b)"`, []string{"its removal waits", "in: a$"}},
	{"also for one that is skipped", `run 'exec: ["false"]' "$(USER_OF_KEY=root key next b 'require: exec#false')"`, []string{"its removal waits", "in: a$"}},
	{"the key of the last admin returns", `run "$(key one a 'ensure: absent')"`, []string{"^undone: authorized_key#one", "in: a$"}},
	{
		"with access, a revoked key stays out when the account's return is enough",
		`TOP=$access; run "$(key one a)" "$(key two b)"; KIM='shell: /bin/false' run "$(key one a)" "$(key two b 'ensure: absent')"`,
		[]string{"undone: user#kim;", "in: a$"},
	},
	{
		"with access, a wrong option goes back", `TOP=$access; run "$(key one a 'options: from="192.0.2.1"')"`,
		[]string{"^undone: authorized_key#one", "check:settle/access passes again", "in: a$"},
	},
	{
		"with access, the plan notes the replacement of all keys, and a timer's apply has it as unmet",
		`TOP=$access; write "$(key one c)"; settle plan -q; echo planned; FLAGS='-q --again' run "$(key one c)"; run "$(key one a)" >/dev/null`,
		[]string{"(?s)replaces every ssh key.*planned.*unmet/access.*replaces every ssh key.*exit 1", "in: a$"},
	},
	{
		"without access, a mistake in PAM goes back too",
		`run "$(key one a)" 'line: [pam: {path: /etc/pam.d/sshd, line: account required pam_acess.so}]'; FLAGS=--again run "$(key one a)"`,
		[]string{"a test login of kim from 127.0.0.1 fails", "^undone: line#pam", "(?s)exit 1.*exit 0", "in: a$"},
	},
	{
		"a secret key is pruned by its fingerprint",
		`B=$(cat b.pub) TOP='secrets: [B]' run "$(key one a)" 'authorized_key: [two: {user: kim, key: "${env.B}"}]'; enter b && echo added; run "$(key one a)"`,
		[]string{"^added", "in: a$"},
	},
	{
		"a mode that sshd refuses is named, and one that forbids a change",
		`chmod 577 ~kim/.ssh; write "$(key one a)" "$(key two b)"; settle plan; chmod 700 ~kim/.ssh`,
		[]string{"sshd ignores the keys", "cannot write to it"},
	},
	{
		"a saved plan moves a key from line",
		`run "$(key one a)" "line: [b: {path: /home/kim/.ssh/authorized_keys, line: $(cat b.pub)}]"
		write "$(key one a)" "$(key two b)"; settle plan --out ~/plan; settle apply --plan ~/plan`,
		[]string{"authorized_key#two +created", "in: a b$"},
	},
	{
		"pruning takes no key that a line or a file declares",
		`f=/home/kim/.ssh/authorized_keys; run "$(key one a)" "line: [b: {path: $f, line: $(cat b.pub)}]"; run "file: [$f: {source: a.pub}]"`,
		[]string{"line#b has taken it over", "authorized_keys has taken it over", "in: a$"},
	},
	{"ssh_keys takes a key over", `KIM="ssh_keys: '$(cat a.pub)'" run`, []string{"NOT removed", "exit 0", "in: a$"}},
}

// listShell has team, which applies a list of keys with further entries, and then prints the comments in the file.
// Its manifest asks no checks, and nobody logs in, so these runs are cheap.
const listShell = `team() {
  keys=$(for name in $1; do printf '%s,' "$(cat $name.pub)"; done); shift
  { printf '%s\n' 'prune: true' "name: ${NAME:-team}" "${TOP:-undo: never}" resources:
    printf -- '- %s\n' "$@" ${keys:+"authorized_key: [team: {user: nobody, path: $PWD/list, key: [$keys], $OWN}]"}; } >${NAME:-team}.yaml
  settle apply ${NAME:-team}.yaml; echo has: $(cut -d' ' -f3 list)
}
`

// listRuns follow each other, and begin with a file that has the key a.
var listRuns = []struct {
	situation, script string
	want              []string
}{
	{"a found key of an edited list is revoked", `team 'a b'; team b; cat a.pub b.pub >list`, []string{`revokes "a"`, "has: b$"}},
	{"an undo takes only the added key", `TOP='undo: auto' team 'b c'; settle undo --yes team.yaml; NAME=other team 'a b'`, []string{"NOT note: left behind", "has: a b$"}},
	{"another manifest keeps one key of a list", `team a`, []string{"the manifest other still needs it", "has: a b$"}},
	{"the last manifest of a key revokes it", `NAME=other team '' 'user: [kim: {}]'; team 'a b'`, []string{`revokes "b"`}},
	{
		"a failed key of another account delays no revocation",
		`team '' "$(USER_OF_KEY=nosuch key new c)" "$(USER_OF_KEY=nobody key old a "path: $PWD/list, ensure: absent")"`,
		[]string{`revokes "a"`, `revokes "b": no longer`, "has:$"},
	},
	{
		"two keys of a host do not replace each other",
		`team '' "known_host: [one: {host: db, key: $(cat a.pub)}, two: {host: DB, key: $(cat b.pub)}]"`,
		[]string{"list both keys in one resource", "0 changed"},
	},
}

// tryKeys needs a machine without an admin, and leaves it so.
func tryKeys(t *testing.T, m *machine.Machine) {
	t.Helper()
	m.Shell(t, keysShell+keysSetup)
	for _, run := range keyRuns {
		out, _ := m.Run(t, "bash", "-c", keysShell+run.script+"\necho in: $(for name in a b; do enter $name && echo $name; done)")
		expectMatch(t, run.situation, out, run.want...)
	}
	for _, run := range listRuns {
		out, _ := m.Run(t, "bash", "-c", keysShell+listShell+run.script)
		expectMatch(t, run.situation, out, run.want...)
	}
	m.Shell(t, "userdel -rf kim; rm -r /etc/sudoers.d/kim /var/lib/settle")
}

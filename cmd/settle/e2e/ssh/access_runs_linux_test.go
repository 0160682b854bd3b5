package ssh

import (
	_ "embed"
	"testing"

	"github.com/settle-cm/settle/testdata/machine"
)

//go:embed testdata/access.yaml
var accessManifest string

// accessRuns follow each other on one machine, as the runs of a timer. "in:" lists who then really gets root.
var accessRuns = []struct {
	situation, script string
	want              []string
}{
	{"an unknown admin is refused before any change", "apply admins=anna; ls /etc/site", []string{`settle.yaml:\d+:\d+: .*"anna" does not exist`, "exit 65", "No such file"}},
	{"a first run creates its admins", "apply", []string{"2 checks passed", "exit 0", "in: ana ben$"}},
	{"a run without a change tests nothing", "apply", []string{"1 check passed", "exit 0"}},
	{"a mistake in PAM goes back", "apply extra=pam", []string{"undone: line#pam; check:settle/access passes again", "exit 1", "in: ana ben$"}},
	{"one lost admin fails the run, which stays", "apply allow=ana", []string{`ben from 203.0.113.10: sshd refuses`, "NOT undo", "exit 1", "in: ana$"}},
	{"later runs only note that", "apply allow=ana site=up2; apply", []string{"^note: no access for ben", "NOT exit 1", "in: ana ben$"}},
	{
		"a wrong firewall goes back alone, and is held", "apply open=203.0.113.11 site=up3; cat /etc/site; apply open=203.0.113.11 site=up3",
		[]string{"undone: file#rules, exec#load; check:settle/access passes again", "^up3", "^held: file#rules", "NOT exit 0", "in: ana ben$"},
	},
	{"a lock-out keeps a reboot waiting", "apply allow=nobody extra=reboot", []string{"the reboot waits, because check:settle/access", "in: ana ben$"}},
	{"an owed refresh of sshd comes first", "settle apply --var-file keys.yaml --var allow=ben --only file#sshd", []string{"has reloaded sshd", "in: ben$"}},
	{"sshd and the firewall move to another port", "apply port=2222; PORT=2222", []string{"exit 0", "in: ana ben$"}},
	{
		"an undo that closes the new port takes sshd along", "apply site=down; PORT=2222",
		[]string{"made check:site, check:settle/access fail", "no check fails now", "in: ana ben$"},
	},
	{"the next run judges a killed one", "apply; signal KILL 1; apply open=192.0.2.1; apply open=192.0.2.1", []string{"exit 137", "passes again", "in: ana ben$"}},
	{
		"the next run finishes all layers of a killed undo, also after TERM",
		"apply; signal KILL 2; apply open=192.0.2.2 allow=x; signal TERM 1; apply open=192.0.2.2 allow=x",
		[]string{"exit 137", "exit 143", "in: ana ben$"},
	},
	{
		"so does a saved plan", "signal KILL 2; apply open=192.0.2.3 allow=y; planned open=192.0.2.3 allow=y",
		[]string{"exit 137", "continuing the undo", "^held: ", "in: ana ben$"},
	},
	{"the lock-out of a saved plan goes back, also after TERM", "signal TERM 2; planned open=192.0.2.4 allow=z", []string{"^undone: .*file#sshd", "in: ana ben$"}},
	{"a timer does not replace all addresses", "apply from=203.0.113.11 open=203.0.113.11", []string{"keeps none of its previous addresses", "exit 65"}},
	{
		"a handover to an admin who cannot get in goes back", "apply; apply admins=eve users=eve allow=eva",
		[]string{"in force again: file#sudo, user#ana, user#ben", "these admins get in: ana, ben", "in: ana ben$"},
	},
	{
		"a leaver stays out when the other admin's account returns", "apply; apply admins=ana users=ana allow=ana shell=/bin/false",
		[]string{"in force again: file#sudo, user#ana$", "in: ana$"},
	},
	{
		"a broken site gives a leaver nothing back", "apply; apply admins=ana users=ana allow=ana site=down; cat /etc/site",
		[]string{"^not undone: .*leaves sshd, PAM and sudo alone", `user#ben \(login\) .*expired`, "^up", "in: ana$"},
	},
	{
		"beside a failure, a leaver stays when no admin gets in any more",
		"apply admins=ana; conf 'DenyUsers ana'; f=/etc/sudoers.d/admins; mv $f ${f}2; mkdir $f; apply admins=ana users=ana; rmdir $f; mv ${f}2 $f; conf",
		[]string{"the account stays open, because file#sudo has not succeeded", "in: ana ben$"},
	},
	{
		"without undo: auto a lock-out stays, and is said", "settle apply -q --undo manual --again --var-file keys.yaml --var allow=x",
		[]string{"warning: .*no admin gets in any more", "in:$"},
	},
	{"a lock-out and a broken site both go back", "apply; apply allow=x site=down", []string{"no check fails now", "in: ana ben$"}},
	{
		"a lock-out over ssh goes back", `export SETTLE_SSH="$OFFICE -i ana.key"; FLAGS='--ssh ana@203.0.113.1 --sudo' apply allow=anna`,
		[]string{"undone: file#sshd, service#ssh", "check:settle/access passes again", "no check fails now", "exit 1", "in: ana ben$"},
	},
	{
		"a timer narrows ufw without a known login", "apply ufw=any; journalctl -q --rotate --vacuum-time=1us; apply ufw=203.0.113.10; ufw status",
		[]string{"NOT exit [^0]", "NOT ^22/tcp .*Anywhere", "in: ana ben$"},
	},
	{"a mistyped rule of ufw goes back", "apply ufw=203.0.113.100", []string{"the firewall closes port 22", "exit 1", "in: ana ben$"}},
	{"its hold does not advise force", "apply ufw=203.0.113.100", []string{"^held: ufw_rule#ssh", "its removal was undone", "NOT force"}},
	{
		"a first run asks for no known login", "ufw disable; journalctl -q --rotate --vacuum-time=1us; settle plan --no-state $(vars ufw=203.0.113.10)",
		[]string{"sshd is then open only to 203.0.113.10/32$"},
	},
}

func tryRunsWithAccess(t *testing.T, m *machine.Machine) {
	t.Helper()
	const apply = `vars() { printf -- '--var %s ' extra=none "$@"; echo --var-file keys.yaml; }
apply() { systemctl reset-failed ssh; settle apply $FLAGS $(vars "$@"); echo "exit $?"; }
planned() { settle plan --out plan.json $(vars "$@") >/dev/null; FLAGS='--plan plan.json' apply "$@"; }
signal() { echo $1 >~/signal; echo $2 >~/kills; }
`
	m.Shell(t, accessShell+"cp "+m.Write(t, "access.yaml", accessManifest)+` settle.yaml; echo 0 >~/kills
echo "keys: {ana: $(cat ana.key.pub), ben: $(cat ben.key.pub), eve: $(cat eve.key.pub)}" >keys.yaml`)
	for _, run := range accessRuns {
		out, _ := m.Run(t, "sh", "-c", accessShell+apply+run.script+"\nlistens; echo in: $(for name in ana ben; do enter $name && echo $name; done)")
		expectMatch(t, run.situation, out, run.want...)
	}
}

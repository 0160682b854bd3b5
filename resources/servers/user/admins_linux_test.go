package user_test

import (
	"strings"
	"testing"
)

// team has two admins, and a user who is none.
const team = `name: admins
checks: {site: {command: grep -q good /srv/site, patience: 0}}
resources:
- group: [{old: {}}, {new: {}}]
- user:
    - ula: {groups: [old], only_groups: true, ssh_keys: ['` + keyA + `']}
    - val: {groups: [old], only_groups: true, ssh_keys: ['` + keyB + `']}
    - wim: {groups: [], only_groups: true, ssh_keys: ['` + keyA + `']}
- file:
    - /etc/sudoers.d/team: {content: "%old ALL=(ALL) NOPASSWD: ALL\n"}
    - /etc/sudoers.d/wim: {content: "# none\n"}
    - /etc/ssh/sshd_config.d/team.conf: {content: "AllowUsers ula val wim\n"}
    - /home/val: {ensure: directory, mode: "0750"}
    - /home/ula: {ensure: directory, mode: "0750"}
    - /srv/site: {content: good}
`

// testLastAdmin applies as a timer does: no one has logged in. It needs the sudo and sshd that testServer has installed.
func (m box) testLastAdmin(t *testing.T) {
	const (
		back     = "check:settle/admin passes again"
		ula, val = "ula: {groups: [old], ", "val: {groups: [old], "
		lockUla  = ula + "locked: true, "
		lockVal  = val + "locked: true, "
		wimsRule = "wim ALL=(ALL) NOPASSWD: ALL"
		// admins prints who has a rule and an open account.
		admins = `for u in ula val wim; do sudo -l -U $u /bin/sh >/dev/null && ! getent shadow $u | grep -q ':1:$' && printf '%s ' $u; done; echo .`
	)
	handover := []string{"Users ula val wim", "Users wim", "# none", wimsRule}
	m.Shell(t, `usermod -p '*' root; journalctl --rotate; rm -f /*/log/journal/*/*@*
		for login in 'val from 192.0.2.1' 'wim from 192.0.2.9'; do logger -t sshd "Accepted publickey for $login port 5000 ssh2"; done; journalctl --sync`)
	defer m.Shell(t, "rm /etc/sudoers.d/team /etc/ssh/sshd_config.d/team.conf")
	for _, c := range []struct {
		name   string
		edits  []string
		code   int
		shows  []string
		admins string
	}{
		{"one of two leaves", []string{ula, lockUla}, 0, []string{"!settle/admin"}, "val"},
		{"a new group", []string{"[old]", "[new]", "%old", "%new"}, 0, []string{"!settle/admin"}, "ula val"},
		{"a leaver and a mistyped group", []string{ula, lockUla, "%old", "%odl"}, 1, []string{back, "sudo does not let"}, "val"},
		{"a demotion and a mistyped group", []string{ula, "ula: {groups: [], ", "%old", "%odl"}, 1, []string{back}, "val"},
		{"a new group that is mistyped", []string{"[old]", "[new]", "%old", "%nwe"}, 1, []string{back}, "ula"},
		{"a list that has lost the admins", []string{"Users ula val wim", "Users wim"}, 1, []string{back, "AllowUsers in sshd_config"}, "ula val"},
		{"the addresses of others", []string{"ula val wim", "ula@192.0.2.1 val@192.0.2.9"}, 1, []string{back, "a known login"}, "ula val"},
		{"a key for one address, and no login", []string{val, lockVal, "['", `['from="192.0.2.1" `}, 1, []string{back, "a known login"}, "ula"},
		{"a leaver's address, and no login", []string{val, lockVal, `wim\n`, `wim\nDenyUsers *@192.0.2.1\n`}, 0, []string{"!settle/admin"}, "ula"},
		{"the address of one admin", []string{"ula val wim", "ula@10.0.0.1 val@192.0.2.0/24"}, 0, []string{"!settle/admin"}, "ula val"},
		{"no keys", []string{`wim\n`, `wim\nPubkeyAuthentication no\n`}, 1, []string{back, "PubkeyAuthentication"}, "ula val"},
		{"a leaver and another file of keys", []string{ula, lockUla, `wim\n`, `wim\nAuthorizedKeysFile keys\n`}, 1, []string{back, "!access again"}, "val"},
		{"an unknown keyword", []string{`wim\n`, `wim\nAllowGroup old\n`}, 1, []string{back, "sshd refuses its configuration"}, "ula val"},
		{"no sshd_config", []string{"- file:", "- file:\n    - /etc/ssh/sshd_config: {ensure: absent}"}, 1, []string{back, "sshd refuses its configuration"}, "ula val"},
		{"only sftp", []string{`wim\n`, `wim\nForceCommand internal-sftp -u 2\n`}, 1, []string{back, "ForceCommand"}, "ula val"},
		{"another type of key", []string{`wim\n`, `wim\nPubkeyAcceptedAlgorithms rsa-sha2-512\n`}, 1, []string{back, "takes no key"}, "ula val"},
		{"a type that no one has", []string{`wim\n`, `wim\nPubkeyAcceptedAlgorithms -ecdsa*\n`}, 0, []string{"!settle/admin"}, "ula val"},
		{"the password of root", []string{"NOPASSWD: ALL", `ALL\nDefaults env_reset,rootpw\nDefaults:%new !rootpw`}, 1, []string{back, "the password of root"}, "ula val"},
		{"a second factor", []string{`wim\n`, `wim\nAuthenticationMethods publickey,password\n`}, 1, []string{back}, "ula val"},
		{"open homes", []string{"0750", "0777"}, 1, []string{back, "others may write to /home/ula"}, "ula val"},
		{"a password that no one has", []string{"NOPASSWD: ", ""}, 1, []string{back, "for a password"}, "ula val"},
		{"one command", []string{"D: ALL", "D: /usr/bin/su - postgres"}, 1, []string{back}, "ula val"},
		{"another target", []string{"%old ALL=(ALL)", `Runas_Alias WEB = daemon\n%old ALL=(WEB)`}, 1, []string{back}, "ula val"},
		{"an alias of root", []string{"%old ALL=(ALL)", `Runas_Alias SU = root\n%old ALL=(SU)`}, 0, []string{"!settle/admin"}, "ula val"},
		{"all leave", []string{ula, lockUla, val, lockVal}, 1, []string{back, "gives ula access again"}, "ula"},
		{"a leaver and a lost key", []string{ula, lockUla, "'" + keyB + "'", ""}, 1, []string{back, "gives val access again"}, "val"},
		{"a leaver and a key that is lost for good", []string{ula, lockUla, "'" + keyB + "']", "], undo: false"}, 1, []string{back, "tries to give ula"}, "ula val"},
		{"a handover", []string{ula, lockUla, val, lockVal, "# none", wimsRule}, 0, []string{"!settle/admin"}, "wim"},
		{"a handover by the list, and another mistake", append(handover, "content: good", "content: bad"), 1, []string{"may have replaced ula", "!settle/admin"}, "ula val wim"},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := m.Write(t, "admins.yaml", strings.ReplaceAll(team, "ssh_keys", "locked: false, ssh_keys"))
			m.settle(t, "rm -rf /tmp/admins; settle apply --undo never --state-dir /tmp/admins "+path, 0)
			m.Write(t, "admins.yaml", strings.NewReplacer(c.edits...).Replace(team))
			m.settle(t, "settle apply --state-dir /tmp/admins "+path, c.code, c.shows...)
			if got := strings.TrimSpace(m.Shell(t, admins)); got != c.admins+" ." {
				t.Errorf("the admins are %q, want %q", got, c.admins)
			}
		})
	}

	t.Run("addresses", m.testAddresses)
	t.Run("a leaver with a rule, and a closed admin", m.testLeaverWithRule)

	// What has left no admin is held, until an edit may have given it the missing rule.
	const apply = "settle apply --state-dir /tmp/admins /share/admins.yaml"
	m.Write(t, "admins.yaml", team)
	m.settle(t, apply+" --again", 0)
	// The undo leaves the mistake in the keys of one admin, who must not count after the next edit.
	for _, edit := range []string{"", "# edited\n"} {
		m.Write(t, "admins.yaml", strings.ReplaceAll(team, "['", `['from="10.0.0.1" `)+edit)
		m.settle(t, apply, 1, back)
	}
	m.Write(t, "admins.yaml", strings.NewReplacer(handover[:2]...).Replace(team))
	m.settle(t, apply, 1, back)
	m.settle(t, apply, 1, "would repeat")
	m.Write(t, "admins.yaml", strings.NewReplacer(handover...).Replace(team))
	m.settle(t, apply, 0)

	// useradd and cloud-init lock the password of an account with keys, and an empty file switches PAM off.
	m.Shell(t, `cp /etc/ssh/sshd_config /etc/shadow /root; sed -i '1i UsePAM yes' /etc/ssh/sshd_config; sed -i 's/:/:!/' /etc/shadow`)
	defer m.Shell(t, "cp /root/sshd_config /etc/ssh; cp /root/shadow /etc")
	empty := m.Write(t, "empty.yaml", `- file: [/etc/ssh/sshd_config: {content: ""}]`)
	m.settle(t, "settle apply --undo auto --state-dir /tmp/admins "+empty, 1, back, "without UsePAM yes")
}

// testAddresses begins with admins who are bound to addresses. Of these, only val has logged in, from 192.0.2.1.
func (m box) testAddresses(t *testing.T) {
	for _, c := range []struct {
		name, before, after, leaver string
		code                        int
	}{
		{"the only right address leaves", "ula val@10.0.0.1", "val@10.0.0.1", "ula", 1},
		{"a wrong address leaves", "ula val@10.0.0.1", "ula", "val", 0},
		{"only the leaver has logged in", "*@10.0.0.1 *@192.0.2.1", "*@10.0.0.1", "val", 0},
		{"one address is kept, and one replaced", "*@10.0.0.1 *@192.0.2.1", "*@10.0.0.1 *@129.0.2.1", "val", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			const apply = "settle apply --prune --state-dir /tmp/addresses /share/addresses.yaml"
			m.Write(t, "addresses.yaml", strings.Replace(team, "ula val wim", c.before, 1))
			m.settle(t, "rm -rf /tmp/addresses; userdel -r ula; userdel -r val; "+apply+" --undo never", 0)
			m.Write(t, "addresses.yaml", strings.NewReplacer("ula val wim", c.after, "- "+c.leaver+":", "#").Replace(team))
			m.settle(t, apply, c.code)
			m.Shell(t, "grep -xF 'AllowUsers "+[]string{c.after, c.before}[c.code]+"' /etc/ssh/sshd_config.d/team.conf")
			m.settle(t, "id "+c.leaver, 1-c.code)
		})
	}
}

// testLeaverWithRule deletes ula with her file of sudoers, and takes the key of the other admin. Her account is still open when the run is judged.
func (m box) testLeaverWithRule(t *testing.T) {
	const apply = "settle apply --prune --state-dir /tmp/rule /share/rule.yaml"
	const rule = `    - /etc/sudoers.d/ula: {content: "ula ALL=(ALL) NOPASSWD: ALL\n"}`
	before := strings.Replace(team, "ula: {groups: [old]", "ula: {groups: []", 1)
	m.Write(t, "rule.yaml", before+rule)
	m.settle(t, "userdel -r ula; userdel -r val; rm -rf /home/ula /home/val; "+apply+" --undo never", 0)
	m.Write(t, "rule.yaml", strings.NewReplacer("- ula:", "#", "'"+keyB+"'", "").Replace(before))
	m.settle(t, apply, 1, "gives val access again", "check:settle/admin passes again", "!does not let ula")
	m.Shell(t, "grep b@test /home/val/.ssh/authorized_keys && test ! -e /etc/sudoers.d/ula")

	// The leaver returns when the other admin cannot.
	m.Write(t, "rule.yaml", before+rule)
	m.settle(t, apply+" --again", 0)
	m.Write(t, "rule.yaml", strings.NewReplacer("- ula:", "#", "'"+keyB+"']", "], undo: false").Replace(before))
	m.settle(t, apply, 1, "tries to give ula access again", "check:settle/admin passes again")
	m.Shell(t, "rm /etc/sudoers.d/ula")
}

package user_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

const (
	inUndo = " --state-dir /tmp/undo /share/undo.yaml"
	// listAccounts prints the accounts in no order of their files, and the home of bea.
	listAccounts = `sort /etc/passwd /etc/shadow /etc/subuid /etc/subgid
		awk -F: '{ print $1, $3; for (n = split($4, members, ","); n; n--) print $1, members[n] }' /etc/group | sort
		find /home/bea -printf '%p %U %G %m\n' | sort; cat /home/bea/.ssh/authorized_keys`
	bea  = `{uid: 4700, shell: /bin/bash, comment: Bea, groups: [band], ssh_keys: ["` + keyA + `"]}`
	band = "- group: [{band: {gid: 4800}}]\n"
)

// undoCase is a manifest that is applied and undone. Without after, the accounts have to be as before.
type undoCase struct {
	name, before, manifest, between, prefix, flags, after string
	shows                                                 []string // in the report of the undo
	code                                                  int      // of settle undo: 1 if it restores nothing
}

var undoCases = []undoCase{
	{name: "a misspelled user", manifest: band + "- user: [{bae: {}}]", shows: []string{"the home /home/bae stays"}},
	{name: "with the same uid", manifest: band + "- user: [{baa: " + bea + "}]", shows: []string{"the user baa with its id", "the home /home/baa stays"}},
	{name: "a misspelled group", manifest: "- group: [{bnad: {gid: 4800}}]\n- user: [{bea: " + strings.Replace(bea, "band", "bnad", 1) + "}]"},
	{name: "a first password", manifest: band + "- user: [{bea: {comment: B}}, {cal: {password: '" + hashOne + "'}}]", shows: []string{"!with the secrets"}},
	{name: "an absent group", manifest: "- group: [{band: {ensure: absent}}, {hand: {ensure: absent}}]\n- user: [{bea: {}}]"},
	{
		name: "each property", manifest: "- group: [{band: {gid: 4900}}]\n" + `- user: [{bea: {uid: 4750, group: band, shell: /bin/sh, comment: "", groups: [adm], only_groups: true, ` +
			`password: "` + hashTwo + `", password_max_days: 9, locked: true, ssh_keys: ["` + keyB + `"]}}]`,
	},
	{
		name: "a file of a removed user", before: "install -o bea /dev/null /srv/owned", shows: []string{"file#/srv/owned"},
		manifest: band + "- file: [{/srv/owned: {ensure: absent}}]", after: "test $(stat -c %U /srv/owned) = bea; rm /srv/owned",
	},
	{name: "a lock", manifest: band + "- user: [{bea: {locked: true}}]", shows: []string{"open again: the account bea;"}},
	{
		name: "a key and groups", before: "usermod -aG sudo,staff bea", after: "gpasswd -d bea sudo; gpasswd -d bea staff",
		manifest: band + "- user: [{bea: {groups: [band], only_groups: true, ssh_keys: ['" + keyB + "']}}]",
		shows:    []string{"bea in the group sudo", "bea in the group staff", `("a@test") of bea`, "--again --only 'user#bea'"},
	},
	{
		name: "a password", before: "usermod --unlock bea", shows: []string{"the previous password of bea"},
		manifest: band + "- user: [{bea: {password: '" + hashTwo + "'}}]",
	},
	{
		name: "a comment", before: "usermod --lock bea", shows: []string{"!open again"},
		manifest: band + "- user: [{bea: " + strings.Replace(bea, "Bea", "other", 1) + "}]",
	},
	{
		name: "a removed home", manifest: band + "- user: [{bea: {ensure: absent, remove_home: true}}]", flags: " --force", shows: []string{"it removes the files in /home/bea"},
		after: "getent shadow bea | grep -F '" + hashOne + "'; grep a@test /home/bea/.ssh/authorized_keys; test $(stat -c %U /home/bea/.ssh) = bea",
	},
	{
		name: "a key pair", manifest: band + "- user: [{bea: " + strings.Replace(bea, "{", "{ssh_key_pair: ed25519, ", 1) + "}]",
		shows: []string{"may trust the generated key"},
		after: "rm /home/bea/.ssh/id_ed25519", code: 1,
	},
	{
		name: "a caller without sudo", manifest: band + "- user: [{bea: {}}, {cal: {groups: [sudo, band], password: '" + hashOne + "', locked: true}}]",
		prefix: "SUDO_USER=cal", shows: []string{"!could lose access"},
	},
	{
		name: "the caller's only way in", manifest: band + "- user: [{bea: " + bea + "}, {cal: {groups: [sudo], password: '" + hashTwo + "', ssh_keys: ['" + keyB + "']}}]",
		prefix: "SUDO_USER=cal", shows: []string{"cal runs settle, and could lose access"}, after: "id cal | grep sudo; grep b@test /home/cal/.ssh/authorized_keys",
		code: 1,
	},
	{
		name: "the caller's new key", manifest: band + "- user: [{bea: {ssh_keys: ['" + keyB + "']}}]",
		prefix: "SUDO_USER=bea", shows: []string{"would lose a key"},
		after: "grep b@test ~bea/.ssh/authorized_keys; SUDO_USER=bea /share/settle undo --yes --force --only bea" + inUndo + "; grep a@test ~bea/.ssh/authorized_keys",
	},
	{
		// An undo judges sshd's former AllowGroups and DenyGroups with the groups that it gives back to the caller.
		name: "the caller's group in AllowGroups", prefix: "SUDO_USER=bea", shows: []string{"!could lose access"},
		before: "echo AllowGroups band >/etc/ssh/sshd_config.d/band.conf", after: "id -nG bea | grep band; grep band /etc/ssh/sshd_config.d/band.conf; rm /etc/ssh/sshd_config.d/band.conf",
		manifest: band + "- user: [{bea: {groups: [staff], only_groups: true}}]\n- file: [{/etc/ssh/sshd_config.d/band.conf: {content: AllowGroups staff}}]",
	},
	{
		name: "a new home in use", manifest: band + "- user: [{bea: {home: /srv/bea, groups: [band], ssh_keys: ['" + keyA + "']}}]",
		between: "systemd-run --unit bea --uid bea -p Type=exec sleep 1000", shows: []string{"bea still runs"},
		after: "grep a@test ~bea/.ssh/authorized_keys; systemctl stop bea; /share/settle undo --yes --force" + inUndo + "; test ~bea = /home/bea; test ! -e /srv/bea/.ssh",
	},
	{
		name: "the key of a restored user ends with its declaration", manifest: band,
		after: "grep a@test ~bea/.ssh/authorized_keys; echo '- user: [{bea: {}}]' >>/share/undo.yaml\n" +
			"/share/settle apply --again" + inUndo + "; test ! -s ~bea/.ssh/authorized_keys",
	},
	{
		name: "a uid that is taken", manifest: band, between: "useradd -u 4700 -g users next", shows: []string{"its uid 4700 now belongs to the user next"},
		after: "id next; test -z \"$(getent passwd bea)\"",
	},
}

func (m box) writeUndo(t *testing.T, resources string) {
	t.Helper()
	m.Write(t, "undo.yaml", "name: undo\nprune: true\nresources:\n"+resources)
}

// testUndo needs the sudo that testServer has installed.
func (m box) testUndo(t *testing.T) {
	m.Shell(t, "useradd -G sudo -p '"+hashOne+"' -m keeper; mkdir ~keeper/.ssh; echo '"+keyA+"' >~keeper/.ssh/authorized_keys # no case takes the last admin")
	m.writeUndo(t, band+"- user: [{bea: "+bea+"}]")
	m.settle(t, "settle apply"+inUndo, 0)
	m.Shell(t, "useradd -m cal; groupadd hand; usermod -aG hand,adm -e 2999-01-01 -p '!"+hashOne+"' bea; chage -d 19000 -m 2 -W 3 bea")
	m.writeUndo(t, band+"- user: [{bea: {group: hand}}]")
	m.settle(t, "settle plan"+inUndo, 0, "!an undo cannot roll back")
	m.settle(t, "chgrp hand /home/bea/.ssh; settle plan"+inUndo+"; chgrp bea /home/bea/.ssh", 0, "it changes the owners of the files in /home/bea")
	for _, c := range undoCases {
		t.Run(c.name, func(t *testing.T) {
			was := m.Shell(t, c.before+"\n"+listAccounts)
			m.writeUndo(t, c.manifest)
			m.settle(t, "settle apply --again"+inUndo, 0)
			if m.Shell(t, c.between+"\n"+listAccounts+" || true") == was {
				t.Fatal("the apply has changed nothing")
			}
			shows := append([]string{"!$6$", "!$5$"}, c.shows...)
			c.flags += m.selectKeptAccess(t, c.prefix+" settle undo --dry-run -o json"+c.flags+inUndo)
			m.settle(t, c.prefix+" settle undo -v --dry-run"+c.flags+inUndo, 0, shows...)
			m.settle(t, c.prefix+" settle undo -v --yes"+c.flags+inUndo, c.code, shows...)
			if c.after != "" {
				m.Shell(t, c.after)
			} else if now := m.Shell(t, listAccounts); now != was {
				t.Errorf("the accounts have changed from\n%s\nto\n%s", was, now)
			}
		})
	}
}

// selectKeptAccess returns the flags that roll back the whole run if the plan of its undo keeps changes of access, or "".
func (m box) selectKeptAccess(t *testing.T, plan string) (flags string) {
	t.Helper()
	var report model.Report
	if err := json.Unmarshal([]byte(m.Shell(t, "export PATH=/share:$PATH; "+plan+" 2>/dev/null || true")), &report); err != nil {
		t.Fatal(err)
	}
	for _, s := range report.Undo.Stayed {
		if s.NeedsOnly {
			flags += " --only '" + s.ID + "'"
		}
	}
	return flags
}

func (m box) testLostSudo(t *testing.T) {
	m.Shell(t, "groupadd ops; useradd -G ops -p '*' ada")
	const applyAsAda = "setpriv --reuid ada --regid ada --init-groups sudo -n /share/settle apply --state-dir /tmp/grant "
	const grant = "echo '%ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops; usermod -G ops -e -1 ada; chage -M -1 ada"
	for command, reason := range map[string]string{
		"true":                     "!ada",
		"rm /etc/sudoers.d/ops":    "sudo does not let ada run settle as root",
		"gpasswd -d ada ops":       "sudo does not let ada run settle as root",
		"usermod -e 1 ada":         "the account is locked or has expired",
		"chage -d 9 -M 1 -I 1 ada": "its inactive days are over",

		"sed -i s/=/+/ /etc/sudoers.d/ops":        "syntax error",
		"sed -i s/NOPASSWD:// /etc/sudoers.d/ops": "sudo asks ada for a password",
	} {
		m.Shell(t, grant)
		path := m.Write(t, "grant.yaml", "undo: never\nresources: [exec: [change: {command: '"+command+"'}]]")
		m.settle(t, applyAsAda+path, 0, reason)
	}
	m.Shell(t, grant+"; useradd -G ops leaver")
	path := m.Write(t, "grant.yaml", "resources: [file: [/etc/ssh/sshd_config.d/allow.conf: {content: AllowUsers adda ada@192.0.2.*}]]")
	m.settle(t, "SSH_CONNECTION='127.0.0.1 50000 127.0.0.1 22' "+applyAsAda+path, 1, "AllowUsers in sshd_config keeps ada out")
	m.Shell(t, "test ! -e /etc/ssh/sshd_config.d/allow.conf")
	path = m.Write(t, "grant.yaml", "resources: [group: [ops: {ensure: absent}]]")
	m.settle(t, applyAsAda+path, 1)
	m.Shell(t, `test "$(getent group ops | cut -d: -f4)" = ada`)
}

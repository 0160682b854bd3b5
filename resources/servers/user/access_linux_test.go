package user_test

import (
	"slices"
	"strings"
	"testing"
)

func withKey(name, more string) string {
	return "- user: [{" + name + `: {ssh_keys: ["` + keyA + `"]` + more + "}}]\n"
}

// Keys that are reported as declared open the account, and no others do; otherwise the user is unmet.
func (m box) testAccess(t *testing.T) {
	const warns, silent = "warning", "!warning"
	unmet := []string{"also accepts", "does not read", "others may write", "belongs to daemon", "may not enter", "password_max_days"}
	m.Shell(t, `sed -i 's/^PASS_MAX_DAYS.*/PASS_MAX_DAYS 90/' /etc/login.defs; useradd -m -K PASS_MAX_DAYS=-1 kim`)
	for _, c := range []struct{ before, manifest, shows string }{
		{"", withKey("kim", ""), silent},
		{"cd /home/kim/.ssh; echo '" + keyB + "' >authorized_keys2", withKey("kim", ""), "also accepts the keys in /home/kim/.ssh/authorized_keys2"},
		{"", withKey("kim", ""), "also accepts the keys in /home/kim/.ssh/authorized_keys2"}, // the first run has left them
		{"echo AuthorizedKeysFile .ssh/authorized_keys >/etc/ssh/sshd_config.d/keys.conf", withKey("kim", ""), silent},
		{"rm ~kim/.ssh/authorized_keys2; echo AuthorizedKeysFile /etc/keys/%u >/etc/ssh/sshd_config.d/keys.conf", withKey("kim", ""), "sshd does not read"},
		{"", "- authorized_key: [{a: {user: kim, key: '" + keyA + "'}}]", "sshd does not read"},
		{"", withKey("kim", "") + "- file: [{/etc/keys/kim: {content: '" + keyA + "', parents: true}}]", silent},
		{"rm /etc/keys/kim; sed -i '1i Match Group kim' /etc/ssh/sshd_config.d/keys.conf", withKey("kim", ""), "sshd does not read"},
		{"", withKey("kim", "") + "- file: [{/etc/ssh/sshd_config.d/keys.conf: {ensure: absent, require: user#kim}}]", silent},
		{"echo AllowUsers root >/etc/ssh/sshd_config.d/keys.conf", withKey("kim", ""), "AllowUsers in sshd_config keeps kim out"},
		{"rm /etc/ssh/sshd_config.d/keys.conf; chmod 775 /home/kim", withKey("kim", ""), silent},
		{"chgrp users /home/kim", withKey("kim", ""), `others may write to /home/kim (mode 0775); set mode: "0755"`},
		{"", withKey("kim", "") + `- file: [{/home/kim: {ensure: directory, mode: "0755"}}]`, silent},
		{"chmod 777 /home/kim", withKey("kim", "") + `- file: [{/home/kim: {ensure: directory, mode: go-w}}]`, silent},
		{"chown daemon /home/kim", withKey("kim", ""), "/home/kim belongs to daemon"},
		{"chown root: /home/kim", withKey("kim", ""), silent},
		{"chmod 750 /home/kim", withKey("kim", ""), "kim may not enter /home/kim"},
		{"chown kim /home/kim; chage -M 90 -d 100 kim", withKey("kim", ""), "set password_max_days: -1"},
		{"chage --maxdays -1 kim", withKey("kim", ""), silent},
		{"", `- file: [{/home/kim: {group: users, mode: "0770"}}]`, warns},
		{"chmod 750 /home/kim", "resources: [file: [/home/kim/.ssh: {owner: daemon, mode: a+rx}]]", warns},
		{"chown kim /home/kim/.ssh", `- file: [{/home/kim/.ssh/authorized_keys: {owner: root}}]`, "this ends the logins of kim by key"},
		{"", `- file: [{/home/kim/.ssh/authorized_keys: {mode: "0644"}}, {/home/kim: {ensure: directory, mode: "0755"}}]`, "!ends the logins"},
		{
			"chown kim /home/kim/.ssh/authorized_keys; chmod 600 /home/kim/.ssh/authorized_keys; chmod 700 /home/kim/.ssh",
			`- file: [{/home/kim: {ensure: directory, group: users, mode: "u=rwX,go=rX", recurse_owner: true, recurse_mode: true}}]`, "!ends the logins",
		},
		{"", `- file: [{/home/kim: {ensure: directory, owner: root, recurse_owner: true}}]`, "no access to /home/kim/.ssh"},
		{
			"mkdir -p /srv/team; useradd -m -d /srv/team/lu lu; cp -r /home/kim/.ssh /srv/team/lu; chown -R lu:daemon /srv/team/lu",
			`- file: [{/srv/team: {ensure: directory, mode: g+w, recurse_mode: true}}]`, "this ends the logins of lu by key",
		},
		{"mkdir -p /etc/sudoers.d; install -m 440 /dev/null /etc/sudoers.d/kim", `- file: [{/etc/sudoers.d/kim: {owner: kim}}]`, "sudo ignores the rules in /etc/sudoers.d/kim"},
		{"", `- file: [{/etc/sudoers.d/kim~: {owner: kim, content: x}}]`, "!sudo ignores"},
		{"install -m 600 /dev/null /etc/ssh/ssh_host_spare_key", `- file: [{/etc/ssh/ssh_host_spare_key: {mode: "0644"}}]`, "sshd ignores the host key"},
		{"chown root /etc/sudoers.d/kim", `- file: [{/etc/sudoers.d/kim: {group: users, mode: "0640"}}]`, "!sudo ignores"},
		{"", `- file: [{/etc/sudoers.d: {ensure: directory, mode: g+w, recurse_mode: true}}]`, "sudo ignores the rules in /etc/sudoers.d/kim"},
		{"rm /etc/sudoers.d/kim; chmod -R g-w /etc/sudoers.d; useradd -p '" + hashOne + "' bare", `- user: [{bare: {password: "*"}}]`, "bare has no password to change"},
		// A home that belongs to root gets a warning only when settle creates the account and no file declares the home.
		{"mkdir /home/volume", withKey("volume", ""), warns},
		{"mkdir /home/sftp", withKey("sftp", "") + "- file: [{/home/sftp: {ensure: directory, owner: root}}]", silent},
		{"", withKey("open", "") + `- file: [{/home/open: {ensure: directory, mode: "0777"}}]`, "others may write"},
		{"", withKey("open", ", locked: true"), silent},
		{"", withKey("aged", `, password: "`+hashOne+`"`), silent},
	} {
		m.Shell(t, c.before)
		code := 0
		if slices.ContainsFunc(unmet, func(text string) bool { return strings.Contains(c.shows, text) }) {
			code = 1
		}
		m.settle(t, "settle apply --no-state "+m.Write(t, "access.yaml", c.manifest), code, c.shows)
	}
	m.settle(t, "getent shadow sftp aged | cut -d: -f1,5 | xargs", 0, "sftp: aged:90")
}

func (m box) testGuards(t *testing.T) {
	const (
		asSam    = "SUDO_USER=sam"
		overSSH  = "SSH_CONNECTION='192.0.2.1 50000 192.0.2.2 22'"
		revoke   = "- user: [{root: {ssh_keys: []}}]"
		password = `- user: [{sam: {password: "*"}}]`
	)
	m.walk(t, []step{
		{
			name: "a password that sudo needs", code: 1, prefix: asSam, before: "useradd -K PASS_MAX_DAYS=-1 -G sudo -p '" + hashOne + "' sam",
			manifest: password, shows: []string{"the password that sudo asks for"},
		},
		{name: "one that it does not need", code: 2, prefix: asSam, before: "echo 'sam ALL=NOPASSWD: ALL' >/etc/sudoers.d/sam", manifest: password},
		{
			name: "root's last key", code: 1, prefix: overSSH, manifest: revoke, shows: []string{"no other admin can log in"},
			before: "gpasswd -M sam sudo; gpasswd -M '' admins; mkdir -p /root/.ssh; echo '" + keyA + "' >/root/.ssh/authorized_keys",
		},
		{name: "after a new admin", code: 2, prefix: overSSH, manifest: withKey("eve", `, groups: [sudo], password: "`+hashOne+`"`) + revoke},
		{name: "beside an admin", code: 2, prefix: overSSH, before: "echo '" + keyA + "' >/root/.ssh/authorized_keys", manifest: revoke},
		{
			name: "beside an admin whom sudo asks in vain", code: 1, prefix: overSSH, manifest: revoke, shows: []string{"sudo asks eve for a password"},
			before: "usermod -p '*' eve; chage -M -1 eve; usermod -p '*' root; echo '" + keyA + "' >/root/.ssh/authorized_keys",
		},
		{
			name: "before the rule that mends it", code: 2, prefix: overSSH,
			manifest: revoke + "\n" + `- file: [{/etc/sudoers.d/eve: {content: "eve ALL=NOPASSWD: ALL\n", mode: "0440"}}]`,
		},
		{
			name: "beside an admin whose home sshd distrusts", code: 1, prefix: overSSH, manifest: revoke, shows: []string{"no other admin"},
			before: "chmod 777 /home/eve; echo '" + keyA + "' >/root/.ssh/authorized_keys",
		},
		{
			name: "beside an admin whose password has run out", code: 1, prefix: overSSH, manifest: revoke, shows: []string{"no other admin"},
			before: "chmod 755 /home/eve; chage -d 2020-01-01 -M 30 eve",
		},
		{
			name: "beside an admin whom sshd keeps out", code: 1, prefix: overSSH, manifest: revoke, shows: []string{"no other admin"},
			before: "chage -M -1 eve; echo DenyUsers eve >/etc/ssh/sshd_config.d/deny.conf",
		},
		{
			name: "without sudo", code: 1, prefix: overSSH, manifest: revoke, shows: []string{"sudo is not installed"},
			before: "rm /etc/ssh/sshd_config.d/deny.conf; mv /usr/bin/sudo /usr/bin/sudo.away",
		},
		{
			name: "with a password for su", code: 2, prefix: overSSH, before: "usermod -p '" + hashOne + "' root", manifest: revoke,
			shows: []string{"su then needs root's password"}, after: "mv /usr/bin/sudo.away /usr/bin/sudo",
		},
	})
	// Root comes first in the manifest. The only admin loses the login later, or at once.
	ageing := m.Write(t, "all.yaml", "- user: [{root: {password_max_days: 90}}, {eve: {password_max_days: 90}}]")
	for _, day := range []string{"$(date +%F)", "2020-01-01"} {
		m.Shell(t, "chage -M -1 -d 2020-01-01 root; chage -M -1 -d "+day+" eve")
		for _, verb := range []string{"plan", "apply"} {
			m.settle(t, overSSH+" settle "+verb+" --no-state "+ageing, 1, "no other admin keeps a login")
		}
	}
	// A timer has no caller. An admin who loses the login later in the run does not count.
	m.Shell(t, "usermod -p '*' root; chage -M -1 root; chage -M -1 eve; echo '"+keyA+"' >/root/.ssh/authorized_keys")
	for _, verb := range []string{"plan", "apply"} {
		m.settle(t, "settle "+verb+" --no-state "+ageing, 1, "password of eve expire: no other admin keeps a login")
		leaving := m.Write(t, "leaving.yaml", "- user: [{eve: {password_max_days: 90}}, {root: {ssh_keys: [], require: user#eve}}]")
		m.settle(t, "settle "+verb+" --no-state "+leaving, 1, "password of eve expire: no other admin keeps a login")
	}
	// eve can log in today, but not after 90 days.
	m.Shell(t, "usermod -p '*' root; chage -d $(date +%F) -M 90 eve; echo '"+keyA+"' >/root/.ssh/authorized_keys")
	m.walk(t, []step{
		{name: "beside an admin who will age out", code: 1, prefix: overSSH, manifest: revoke, shows: []string{"will lock out eve"}},
		{
			name: "root's password with a maximum age", code: 1, prefix: overSSH, before: "usermod -p '" + hashOne + "' root; chage -M 90 root",
			manifest: `- user: [{root: {password: "*"}}]`, shows: []string{"which has a maximum age"},
		},
		{
			name: "beside an admin whose maximum age goes", code: 2, prefix: overSSH, before: "usermod -p '*' root; chage -M -1 root",
			manifest: revoke + "\n- user: [{eve: {password_max_days: -1}}]",
		},
		{
			name: "the caller's password with a maximum age", code: 1, prefix: asSam, before: "usermod -p '" + hashOne + "' sam; chage -M 90 sam",
			manifest: password, shows: []string{"which has a maximum age", "or set password_max_days: -1"},
		},
		{name: "both go", code: 2, prefix: asSam, manifest: `- user: [{sam: {password: "*", password_max_days: -1}}]`},
	})
}

var treeSteps = []step{
	{
		name: "everything but declared entries, mounts and what links lead to", code: 2,
		before: `mkdir -p /srv/tree/a/b /srv/tree/mount /srv/tree/own/c /srv/elsewhere; cd /srv/tree
			touch a/b/file a/declared a/edited a/bound ../elsewhere/file; ln a/b/file a/again; ln -s /srv/elsewhere link
			mount --bind /srv/elsewhere mount; mount --bind /srv/elsewhere/file a/bound`,
		manifest: `
- user: [{tree: {}}]
- file:
    - /srv/tree: {ensure: directory, owner: tree, group: tree, recurse_owner: true}
    - /srv/tree/a/declared: {owner: root}
    - /srv/tree/own: {ensure: directory, group: mail, recurse_owner: true}
- line: [{/srv/tree/a/edited: {ensure: absent, line: x}}]`,
		shows: []string{"owner of 6 entries below it → tree:tree", "~ /srv/tree/a/b/file", "… and 1 more"},
		after: `is "$(find /srv/tree /srv/elsewhere -user tree -group tree -printf '%P\n' | sort | xargs)" "a a/again a/b a/b/file a/edited link"
			is "$(stat -c %U:%G /srv/tree/own/c)" root:mail`,
	},
	{
		name: "a hard link to a file outside", code: 1, before: "cd /srv/tree; umount mount a/bound; chown -R tree .; touch /srv/secret; ln /srv/secret secret",
		manifest: "- file: [{/srv/tree: {ensure: directory, owner: tree, recurse_owner: true}}]",
		shows:    []string{"hard links) outside of the directory: /srv/tree/secret"}, after: `is "$(stat -c %U /srv/secret)" root`,
	},
	{
		name: "an archive and a checkout in the directory", code: 2,
		before: `install -d -o tree -g tree /srv/filled; mkdir -p /srv/from/a; cd /srv/from; touch a/file; tar cf ../from.tar a
			git init -q; git add a; git -c user.name=a -c user.email=a@example.test commit -qm first`,
		manifest: `
- file: [{/srv/filled: {ensure: directory, owner: tree, group: tree, recurse_owner: true}}]
- archive: [{app: {url: "file:///srv/from.tar", extract_parent: /srv/filled/app}}]
- git: [{/srv/filled/checkout: {url: /srv/from}}]`,
		after: `is "$(cd /srv/filled; stat -c %U:%G app app/a/file checkout/a | xargs)" "tree:tree tree:tree root:root"`,
	},
	{
		name: "mistakes", code: 65, shows: []string{"all of /var/lib", "is for directories", "no owner to give", "its host keys"},
		manifest: `
- file:
    - /var/lib/: {ensure: directory, owner: tree, recurse_owner: true}
    - /etc/ssh/: {ensure: directory, mode: g+rX, recurse_mode: true}
    - /srv/a: {owner: tree, recurse_owner: true}
    - /srv/b: {ensure: directory, recurse_owner: true}`,
	},
}

package user_test

import "testing"

// A new user without a password gets no maximum age, because sshd would demand a change. A plan warns of a maximum that the password has passed.
func (m box) testAgeing(t *testing.T) {
	const old = "chage -M -1 -I -1 -d $(date -d '100 days ago' +%F) ida"
	const afterSu = `SUDO_USER=keyed su --login -c '"$0" "$@"; exit' -- root`
	m.walk(t, []step{
		{
			name: "a new user", code: 2, shows: []string{"password_max_days 200", "the password expires after"},
			manifest: `- user: [{ida: {password: "` + hashOne + `", password_min_days: 1, password_max_days: 200, password_warn_days: 9, password_inactive_days: 5}}]`,
			after:    `is "$(field shadow ida 4-7)" 1:200:9:5`,
		},
		{
			name: "no limit", code: 2, manifest: `- user: [{ida: {password_max_days: -1, password_inactive_days: -1}}]`,
			shows: []string{"password_max_days 200 → -1"}, after: `is "$(field shadow ida 4-7)" 1::9:`,
		},
		{
			name: "the caller", code: 1, prefix: "SUDO_USER=ida", before: old,
			manifest: `- user: [{ida: {password_max_days: 30, password_inactive_days: 5}}]`, shows: []string{"refusing to let the password of ida expire"},
		},
		{
			name: "the caller could still change it", code: 1, prefix: "SUDO_USER=ida",
			manifest: `- user: [{ida: {password_max_days: 30}}]`, shows: []string{"refusing to let the password of ida expire"},
		},
		{
			name: "the caller has none to change", code: 1, prefix: "SUDO_USER=keyed", before: "useradd -p '*' keyed; chage -M -1 keyed",
			manifest: `- user: [{keyed: {password_max_days: 30}}]`, shows: []string{"refusing to let the password of keyed expire"},
		},
		{
			name: "the caller after sudo su -", code: 1, prefix: afterSu,
			manifest: `- user: [{keyed: {password_max_days: 30}}]`, shows: []string{"keyed runs settle through sudo"},
		},
		{
			name: "a lock after sudo su -", code: 1, prefix: afterSu,
			manifest: "resources: [user: [keyed: {locked: true}]]", shows: []string{"keyed runs settle through sudo"},
		},
		{
			name: "a password without a date", code: 2, before: "useradd -p '" + hashOne + "' undated; chage -d -1 undated",
			manifest: `- user: [{undated: {password_max_days: 30, password_inactive_days: 5}}]`, shows: []string{"unknown → today"},
			after: `test "$(field shadow undated 3)" -gt 20000`,
		},
		{
			name: "a new password starts a new age", code: 2, prefix: "SUDO_USER=ida",
			manifest: `- user: [{ida: {password: "` + hashTwo + `", password_max_days: 30, password_inactive_days: 5}}]`,
		},
		{
			name: "the mark for no password", code: 2, before: "useradd -m marked", manifest: withKey("marked", ""),
			shows: []string{"mark for no password ! → *", "!locked true"},
		},
		{
			name: "a chage without a minimum", code: 1, manifest: `- user: [{late: {password_min_days: 1}}]`, shows: []string{"chage has no --mindays"},
			before: `mv /usr/bin/chage /usr/bin/chage.real
				echo '#!/bin/sh
				case $* in *--mindays*) exit 2 ;; --help) chage.real --help | grep -v mindays ;; *) exec chage.real "$@" ;; esac' >/usr/bin/chage
				chmod +x /usr/bin/chage`,
		},
		{
			name: "no minimum needs no flag", code: 2, manifest: `- user: [{late: {password_min_days: -1, password_warn_days: 9}}]`,
			before: "cp /etc/login.defs /root; sed -i /^PASS_MIN_DAYS/d /etc/login.defs",
			after:  `mv /usr/bin/chage.real /usr/bin/chage; mv /root/login.defs /etc; is "$(field shadow late 4,6)" :9`,
		},
	})
	m.Shell(t, old)
	for properties, warning := range map[string]string{
		"ida: {password_max_days: 30}":                            "cron jobs fail until ida changes it",
		"ida: {password_max_days: 30, password_inactive_days: 5}": "this locks ida out",
		"marked: {password_max_days: 30}":                         "marked has no password to change",
		"unborn: {password_max_days: 30}":                         "unborn has no password to change",
	} {
		m.settle(t, "settle plan --no-state "+m.Write(t, "age.yaml", "- user: [{"+properties+"}]"), 0, warning)
	}
	m.Shell(t, "chage -M 30 ida")
	m.settle(t, "settle plan --no-state "+m.Write(t, "age.yaml", "- user: [{ida: {password_max_days: 30}}]"), 0, "the password has expired")
	path := m.Write(t, "age.yaml", "- user: [{a: {password_min_days: 9, password_max_days: 8}}, {b: {password_warn_days: -2}}]")
	m.settle(t, "settle validate "+path, 65, "would expire before", "-2 is not a valid number of days")
}

const (
	withPair  = "- user: [{pat: {system: true, ssh_key_pair: ed25519}}]"
	inPairDir = "cd /home/pat/.ssh; "
)

var pairSteps = []step{
	{
		name: "a new user", code: 2, manifest: withPair, shows: []string{"+private key /home/pat/.ssh/id_ed25519"},
		after: inPairDir + `is "$(stat -c %U:%a . id* | xargs)" "pat:700 pat:600 pat:644"
			is "$(ssh-keygen -yf id_ed25519)" "$(cat id_ed25519.pub)"; grep ' pat@' id_ed25519.pub; cp id_ed25519* /root; is "$(find /tmp -name 'settle-key-*')" ""`,
	},
	{
		name: "the public key comes back", code: 2, before: inPairDir + "rm id_ed25519.pub", manifest: withPair, shows: []string{"!+private"},
		after: inPairDir + "cmp id_ed25519 /root/id_ed25519; cmp id_ed25519.pub /root/id_ed25519.pub",
	},
	{
		name: "another type beside it", code: 2, manifest: withKey("pat", ", ssh_key_pair: ecdsa"),
		after: inPairDir + "cmp id_ed25519 /root/id_ed25519; grep ^ecdsa id_ecdsa.pub",
	},
	{
		name: "the mode of the home leaves the keys", code: 2, before: "install -m 600 /dev/null /home/pat/notes",
		manifest: withKey("pat", ", ssh_key_pair: ecdsa") + "- file: [{/home/pat: {ensure: directory, mode: g+rX, recurse_mode: true}}]",
		after:    inPairDir + `is "$(stat -c %a . authorized_keys id_ecdsa ../notes | xargs)" "700 600 600 640"; chmod 600 id_ed25519`,
	},
	{
		name: "a purge leaves it", code: 2, manifest: withPair + "\n- file: [{/home/pat/.ssh: {ensure: directory, purge: true}}]",
		after: inPairDir + `is "$(echo *)" "id_ed25519 id_ed25519.pub"`,
	},
	{name: "only the public key", code: 1, before: inPairDir + "rm id_ed25519", manifest: withPair, shows: []string{"restore it, or remove"}},
	{name: "a link", code: 1, before: inPairDir + "rm id*; ln -s /root/id_ed25519 .", manifest: withPair, shows: []string{"refusing to follow"}},
	{name: "one with a passphrase", before: inPairDir + "rm id*; ssh-keygen -q -t ed25519 -N words-words -f id_ed25519", manifest: withPair},
	{name: "one of another user", manifest: withPair, shows: []string{"pat cannot use it"}},
	{
		name: "a purge in a home that is not declared", code: 1, before: "useradd -m -d /srv/courier courier; mkdir /srv/courier/.ssh", shows: []string{"set home: /srv/courier"},
		manifest: "- user: [{courier: {ssh_key_pair: ed25519}}]\n- file: [{/srv/courier/.ssh: {ensure: directory, purge: true}}]",
	},
	{name: "no home", code: 1, manifest: "- user: [{nobody: {create_home: false, ssh_key_pair: rsa}}]", shows: []string{"ssh_key_pair needs a home"}},
}

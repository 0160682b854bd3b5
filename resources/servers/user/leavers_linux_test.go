package user_test

import (
	"fmt"
	"testing"
)

// testLeavers needs the sudo that testServer has installed.
func (m box) testLeavers(t *testing.T) {
	const (
		flags    = " --state-dir /tmp/leavers /share/leavers.yaml"
		save     = "settle plan --out /tmp/leavers.plan" + flags
		follow   = "settle apply --plan /tmp/leavers.plan" + flags
		lea      = "- user: [{lea: {groups: [adm, sudo]}}]\n"
		leasFile = "- file: [{/srv/lea.conf: {content: x, owner: lea}}]\n"
		failure  = "- exec: [{backup: {command: 'false', undo: skip}}]\n"
		expiry   = "getent shadow lea | cut -d: -f8 | sed 's/.*/<&>/'"
	)
	apply := func(resources string, code int, texts ...string) {
		t.Helper()
		m.Write(t, "leavers.yaml", "name: leavers\nprune: true\nresources:\n- file: [{/srv/motd: {content: x}}]\n"+resources)
		m.settle(t, "settle apply"+flags, code, texts...)
	}
	// An account that stays is closed by a saved plan only if that has shown it.
	reopenAfterPlan := func(name string) {
		t.Helper()
		m.settle(t, save+"; "+follow, 0, "!(login)")
		m.settle(t, save+"; usermod -e 30000 "+name+"; "+follow, 1, name+" (login) failed", "the plan did not show its expiry")
		m.settle(t, "getent shadow "+name, 0, ":30000:")
		m.settle(t, save+"; "+follow, 0, name+" (login)")
		m.settle(t, "getent shadow "+name, 0, ":2:")
	}
	apply(lea+leasFile, 0)
	m.Shell(t, "usermod -e 30000 -aG staff lea")
	apply("- user: [{lea: {groups: [adm]}}]\n"+leasFile, 0, "user#lea (in sudo)")
	m.settle(t, "id -nG lea", 0, "adm", "staff", "!sudo")

	apply("- file: [{/etc/sudoers.d/next: {content: nonsense, validate: 'false %'}}]\n", 1, "stays open")
	m.settle(t, expiry, 0, "<30000>")
	apply(lea+leasFile, 0)
	apply(failure, 1, "user#lea (login)")
	m.settle(t, expiry+"; id -nG lea", 0, "<2>", "!sudo")
	apply(lea, 0)
	m.settle(t, expiry+"; id -nG lea", 0, "<30000>", "sudo")
	apply(failure+"fail_fast: true\n", 1, "user#lea (login)")
	m.settle(t, expiry+"; id -nG lea", 0, "<2>", "!sudo")

	// A check holds back the removal that a saved plan has shown.
	apply(lea+"checks: {motd: {command: grep -q x /srv/motd, patience: 0}}\n", 0)
	m.settle(t, "sed -i '/user:/d; s/content: x/content: z/' /share/leavers.yaml; "+save+"; "+follow, 1, "check:motd passes again")
	m.settle(t, expiry+"; id -nG lea", 0, "<2>", "!sudo")

	// So does a fact that fails only in the apply.
	for _, leaver := range []string{"", "- user: [{lea: {when: false}}]\n"} {
		apply(lea, 0)
		m.Write(t, "leavers.yaml", "name: leavers\nprune: true\nfacts: {v: {command: 'false', require: exec#e}}\nresources:\n"+
			"- exec: [{e: {command: 'true', undo: skip}}]\n- file: [{/srv/motd: {content: '${host.v}'}}]\n"+leaver)
		m.settle(t, save, 0, "would remove", "!(login)")
		m.settle(t, follow, 1, "expired, because its removal waits for a fact")
	}

	const home = "- file: [{/home/lea: {ensure: directory, owner: lea}}]\n"
	apply(lea+home+leasFile, 0)
	apply(home+leasFile, 0, "file#/home/lea still needs it", "!(login)")
	m.settle(t, "sed -i 's/prune: true/prune: {max: 0}/; /lea.conf/d' /share/leavers.yaml; settle apply"+flags, 1, "user#lea (login) failed", "max: 0")
	apply(home, 0, "user#lea (login)", "left behind")
	m.settle(t, expiry, 0, "<2>")
	reopenAfterPlan("lea")
	apply(home+"- user: [{zed: {}}]\n", 0)
	m.settle(t, "sed -i /zed/d /share/leavers.yaml; "+save, 0, "user#zed", "!(login)")
	m.settle(t, "usermod -e 30000 lea; systemd-run --unit zed --uid zed -p Type=exec sleep 1000; "+follow, 1, "user#lea (login) failed")
	m.settle(t, "systemctl stop zed; getent shadow zed", 0, ":2:")
	apply(home, 0)
	m.settle(t, "sed -i 's/prune: true/prune: {max: 1}/; /motd/d' /share/leavers.yaml; settle apply"+flags, 0, "removed", "!(login)")

	// The rule for a successor is not reached, or is undone, or has failed for long.
	rule := func(group string) string {
		return "- file: [{/etc/sudoers.d/next: {content: \"%" + group + " ALL=(ALL) ALL\\n\", validate: visudo -cf %s}}]\n"
	}
	const check = "checks: {c: {command: 'grep -q sudo /etc/sudoers.d/next', patience: 1ms}}\n"
	apply(lea+rule("sudo")+check, 0)
	apply(failure+rule("adm")+"fail_fast: true\n", 1, "stays open")
	apply(rule("staff")+check, 1, "stays open", "undone")
	apply(lea+rule("a b"), 1)
	apply("- user: [{lea: {groups: [adm]}}]\n"+rule("a b"), 1)
	m.settle(t, expiry+"; id -nG lea", 0, "<30000>", "sudo")
	apply(lea, 0)
	m.Write(t, "leavers.yaml", "name: leavers\nprune: {max: 0}\nfacts: {v: {command: 'false'}}\nresources:\n- file: [{/srv/motd: {content: '${host.v}'}}]\n")
	m.settle(t, "settle apply"+flags, 1, "stays open", "max: 0")
	m.settle(t, expiry, 0, "<30000>")

	m.Shell(t, "systemd-run --unit lea --uid lea -p Type=exec sleep 1000")
	apply("", 1, "still runs", "user#lea (login)", "!stays open")
	m.settle(t, "settle undo --yes"+flags, 1, "changed nothing but access", "--only 'user#lea (in sudo)'")
	m.settle(t, "settle undo --yes --only 'user#lea (in sudo)'"+flags, 0)
	m.settle(t, expiry+"; id -nG lea", 0, "<30000>", "sudo")
	apply("", 1, "stays open", "user#lea (login) since the undo")
	m.settle(t, "settle apply --again"+flags, 1, "expired, because")
	apply("- user: [{lea: {locked: true}}]\n", 0)
	apply(lea, 0)
	m.settle(t, expiry, 0, "<1>")
	m.settle(t, "systemctl stop lea; id -u lea >/tmp/uid; id -g lea >>/tmp/uid", 0)
	apply("", 0, "!note: left behind")
	m.Shell(t, "rm -r /home/lea")
	apply("- user: [{nia: {}}]\n", 0)
	m.settle(t, "head -n1 /tmp/uid | grep -x $(id -u nia)", 1)
	apply(lea, 0)
	m.settle(t, "{ id -u lea; id -g lea; } | cmp - /tmp/uid", 0)

	const admins = "- group: [{one: {}}, {two: {}}]\n- user: [{ida: {groups: [%s], only_groups: true}}]\n" +
		"- file: [{/etc/sudoers.d/admins: {content: \"%%%[1]s ALL=(ALL) ALL\\n\"}}, {/srv/site: {content: %[1]s}}]\n" +
		"checks: {site: {command: grep one /srv/site, patience: 0}}\n"
	m.Shell(t, "rm /etc/sudoers.d/admins") // from testServer; a rule that existed before is unmet when it is deleted
	apply(fmt.Sprintf(admins, "one"), 0)
	apply(fmt.Sprintf(admins, "two"), 1, "check:site passes again", "may have replaced ida")
	m.settle(t, "sudo -l -U ida", 0, "(ALL) ALL")
	const mistyped = "- group: [{one: {}}, {two: {}}]\n- user: [{ida: {groups: [two], comment: %s}}]\n" +
		"- file: [{/etc/sudoers.d/admins: {content: \"%%%[1]s ALL=(ALL) ALL\\n\"}}]\n" +
		"checks: {admin: {command: sudo -l -U ida /bin/true, patience: 0}}\n"
	apply(fmt.Sprintf(mistyped, "two"), 0)
	apply(fmt.Sprintf(mistyped, "tow"), 1, "check:admin passes again")
	apply("", 1, "user ida has left the manifest") // ida is older than the manifest, and has a password
	m.Shell(t, "usermod -e 1 ida")
	apply("", 0)

	apply("- group: [{crew: {}}]\n", 0)
	m.Shell(t, "getent group crew >/tmp/crew")
	apply("", 0)
	apply("- group: [{guests: {}}]\n", 0)
	apply("- group: [{guests: {}}, {crew: {}}]\n", 0)
	m.settle(t, "getent group crew | cmp - /tmp/crew", 0)

	apply("- user: [{acme: {system: true}}]\n- file: [{/srv/acme: {ensure: directory, owner: acme}}]\n", 0)
	m.Shell(t, "touch /srv/acme/orders")
	apply("", 0, "user#acme (login)", "it owns /srv/acme")
	reopenAfterPlan("acme")
	m.Shell(t, "rm /srv/acme/orders")
	apply("", 0)
	m.settle(t, "id acme", 1)

	m.Shell(t, "useradd -m -G adm ole; mkdir /home/ole/.ssh; echo '"+keyA+"' >/home/ole/.ssh/authorized_keys")
	apply("- user: [{ole: {groups: [adm, sudo, staff], ssh_keys: ['"+keyA+" respelled', '"+keyB+"']}}]\n", 0)
	m.Shell(t, "sed -i /ole/d /share/leavers.yaml; echo AllowGroups staff >/etc/ssh/sshd_config.d/ole.conf")
	m.settle(t, "SUDO_USER=ole settle plan"+flags, 0, "ole out of sudo", "ole out of staff")
	m.Shell(t, "rm /etc/ssh/sshd_config.d/ole.conf")
	apply("- line: [{key: {path: /home/ole/.ssh/authorized_keys, line: '"+keyB+"'}}]\n", 0, "user#ole (login)", "user#ole (in sudo)")
	m.settle(t, "cat /home/ole/.ssh/authorized_keys", 0, "b@test", "!a@test")
	apply(failure, 1)
	apply("", 0, "!unmet/line#key") // the line existed before line#key declared it, but the account is expired
	m.settle(t, "id -nG ole; cat /home/ole/.ssh/authorized_keys", 0, "!adm", "!sudo", "b@test")
	m.settle(t, "getent shadow ole | cut -d: -f8 | sed 's/.*/<&>/'", 0, "<2>")
}

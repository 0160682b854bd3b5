//go:build linux

package contract_test

import "testing"

// The project of an aged server leaves to programs what they rewrite, and one deletion removes one thing.
//
// An owned package is written beside its configuration, unless another new package, another file or an earlier file needs it or its accounts. Other
// packages go to packages.yaml, which is installed first. The flag --own skips a renamed resource.
// A file that differs only from its template in /usr/share is unsure. Files in a git server's home get no note. The lists of needed, unpurged and
// differing files change no exit code.
// After its resource is deleted, a file that settle only added a line to, or an account that it found, is listed, but written only when named.
// A file from before the log of dpkg that was written just after its package is unsure, unless a script of a package names it.
// All leftovers of a removed package count as in use if a file in its own directory was written after the removal.
// In a git server's home, the programs and settings that a unit or another found file names are still captured.
func TestCaptureAged(t *testing.T) {
	t.Parallel()
	m := startCaptured(t, "openssh-server", "sudo")
	m.Shell(t, "sh /share/aged.sh")
	m.expect("settle capture --all; cat captured/*.yaml; ! grep -e letsencrypt -e gitea -e rules.conf -e README captured/*.yaml", 0,
		`PasswordAuthentication:\n +path: .*\n +line: PasswordAuthentication no`, `relay.conf limit:\n +own: true`, `/etc/relay/generated:\n +source`,
		"^  /etc/letsencrypt +certbot rewrites", "^  /srv/forge/.ssh/authorized_keys +a git server", "^  files/var/spool/cron/crontabs/bob$",
		`^\? file#/etc/ssh/sshd_config `, `own.conf:\s+\{?source`, `cloud-init-users:\s+\{?source`, `^\+ user#borg .*1 key`,
		`# user#borg\n  # .* also in user#bob, file#/etc/systemd/system/compact.service$`,
		`^needed, not copied:\n  /etc/letsencrypt/live/shop/cert.pem .*\n  /var/lib/misc/hints +/etc/relay/sites-available/shop names it`)

	m.expect(`cp -a . /tmp/keyless; cd /tmp/keyless; sed -i /ssh-ed25519/d captured/*.yaml; settle validate`, 65, `user#bob: ssh_keys: no value; write \[\]`)

	// --own makes the same of a project that lacks both keys.
	// It moves no resource to another file or paragraph.
	m.expect(`cp -a . /tmp/new; sed -i -E '/^ *own: true$/d; s/own: true(, )?//; /^prune/d' settle.yaml captured/*.yaml
		settle capture --own; diff -r . /tmp/new; settle apply -q --strict`, 0, "now has prune", "added own: true to .*user#bob")
	m.expect(`echo '# more' >>/etc/cron.d/report; sed -i /^limit/d /etc/relay/relay.conf
		settle capture; test -z "$(settle capture -q --detailed-exitcode || echo failed)"; settle apply -q`, 0,
		`^declared, but different:\n  /etc/cron.d/report .*settle capture /etc/cron.d/report\n  /etc/relay/relay.conf +a declared line.*\n0 not covered`)

	m.expect(`sed -i -E '/^  # (user#bob|service#one|file#.*enabled.blog)$/,/^$/d; /cron.d.report:/d' captured/*.yaml; settle apply --strict
		test -z "$(getent group bob)"; test -f /home/bob/.vimrc; systemctl is-active two; ! systemctl is-active one`, 0,
		"^- user#bob ", "^- file#/etc/sudoers.d/bob ", "^- file#/var/spool/cron/crontabs/bob ", "^- file#/etc/cron.d/report ",
		"^- file#/etc/systemd/system/one.service ", "^- file#/etc/relay/sites-enabled/blog ", "^- file#/etc/relay/sites-available/blog ")
	m.expect("sed -i /relay.yaml/d settle.yaml; settle apply --strict; cd /; settle capture", 0,
		"^- package#relay ", `^removed, not purged:\n  package#relay .*/etc/relay/generated`, "package#relay .*(user#relayd|more)")
	m.expect(`touch /etc/relay/new; mkdir /tmp/named; cd /tmp/named; export SETTLE_STATE_DIR=/tmp/named-state
		settle capture user#forge /etc/letsencrypt/renewal; settle capture`, 0,
		`authorized_keys +a git server.*\n(.*\n)*  files/etc/letsencrypt/renewal/shop.conf`, `^\+ file#/etc/relay/generated`)
}

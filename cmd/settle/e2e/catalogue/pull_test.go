//go:build linux

package catalogue_test

import "testing"

func (p pair) testPull(t *testing.T) {
	const (
		commit = "git commit -qam edit\n"
		push   = "git push -q origin HEAD:deployed\n"
		status = "settle status --limit db1"
	)
	// pull returns the output of one run. The unit is gone at the end of a run that prunes it.
	pull := func(name string) string {
		return `ssh ana@192.0.2.2 sudo sh <<'END'
journalctl --sync; journalctl -u 'job-*' --cursor-file /run/cursor >/dev/null; systemctl start job-settle-pull-` + name + ` || echo the unit has failed
journalctl --sync; journalctl -o cat -u 'job-*' --cursor-file /run/cursor
END
`
	}
	p.expect(t, pull("shop"), 0, "\n0 changed", "!failed", "!warning")

	p.db1.Shell(t, "mv /etc/shop.env /root; echo broken >/var/lib/settle-pull/shop/settle.yaml")
	p.expect(t, pull("shop"), 0, "\n1 changed")
	p.db1.Shell(t, "cmp /etc/shop.env /root/shop.env")

	p.expect(t, "settle pause --limit db1 --reason test\n"+pull("shop")+"settle resume --limit db1", 0, "!failed")

	// A pull does not take back an apply over ssh.
	p.expect(t, "echo '  - file: [/etc/pushed]' >>pull.yaml\n"+commit+"settle apply --limit db1\n"+pull("shop")+status, 0, "the pull waits", "!an apply was refused", "!failed")
	p.expect(t, "git commit -q --amend -m edit -m more\n"+push+pull("shop")+status, 0, "\n0 changed", "!the pull waits", "!failed")

	// Once it has found that commit, it follows the branch back. It follows no tag of the same name, and applies no pointer of Git LFS.
	p.expect(t, "git reset -q --hard HEAD^; git push -qf origin HEAD:deployed\n"+pull("shop"), 0, "file#/etc/pushed", "!failed")
	p.expect(t, "git push -q origin HEAD:refs/tags/deployed\n"+pull("shop")+"git push -q origin :refs/tags/deployed", 0, "both a branch and a tag", "has failed")
	p.expect(t, `echo 'large filter=lfs' >.gitattributes; echo 'version https://git-lfs.github.com/spec/v1' >large; git add .
`+commit+push+pull("shop")+"git rm -q large\n"+commit, 0, "large is stored in Git LFS", "has failed")

	// An apply tests new settings.
	p.expect(t, "sed -i 's/ref: deployed/ref: later/' pull.yaml\n"+commit+"settle apply --limit db1", 0, "note: ", "no branch or tag later yet")
	p.expect(t, "sed -i 's/:servers.git/:none.git/' pull.yaml\n"+commit+"settle apply --limit db1", 1,
		"cannot pull from git@git.example.org:none.git")
	p.expect(t, revertTwoCommits+"settle apply --limit db1", 0, "!note: ")

	// A pull that would cut itself off is undone, so that the correction arrives.
	p.expect(t, "sed -i 's/ref: deployed/ref: later/' pull.yaml\n"+commit+push+pull("shop"), 0, "no branch or tag later", "undone")
	p.expect(t, "git revert --no-edit HEAD\n"+push+pull("shop"), 0, "!failed", "!held")

	// An apply that fails is a fault of its own, and a success for the alert of the job.
	p.db1.Shell(t, "rm -r /var/lib/settle-job/settle-pull-shop")
	p.expect(t, "echo '  - exec: [bad: {command: /bin/false}]' >>pull.yaml\n"+commit+push+pull("shop")+"settle check --limit db1", 1, "1 fault", "exec#bad")
	p.db1.Shell(t, "test -e /var/lib/settle-job/settle-pull-shop/success")
	p.expect(t, "sed -i '$d' pull.yaml\n"+commit+push+pull("shop")+"settle check --limit db1", 0)

	// A pull changes its own timer and script, and then replaces its own units.
	p.expect(t, `sed -i 's/00:00/01:00\n          arguments: [--parallel, 2]/' pull.yaml;`+commit+push+pull("shop"), 0, "\n4 changed", "!failed")
	p.expect(t, "sed -i 's/--parallel/--check/' pull.yaml\n"+commit+push+pull("shop"), 0, "arguments: settle: unknown flag --check", "undone")
	p.expect(t, "sed -i 's/--check/--parallel/' pull.yaml\n"+commit+push+pull("shop"), 0, "\n0 changed", "!failed")
	p.expect(t, "sed -i 's/- shop:/- site:/' pull.yaml\n"+commit+push+pull("shop")+status, 0, "  ok  ", "!failed", "!silent")
	p.db1.Shell(t, "test ! -e /etc/settle-pull/shop.key; systemctl is-active job-settle-pull-site.timer")

	// The first fetch of the new timer fails, so no run names that timer.
	p.expect(t, "git push -q origin :deployed\n"+pull("site")+status+" -q", 0,
		"couldn't find remote ref", "the last run of job-settle-pull-site.service has failed")
	p.db1.Shell(t, "test -e /var/lib/settle-job/settle-pull-site/exit-code -a ! -e /var/lib/settle-job/settle-pull-site/success")

	p.expect(t, "sed -i /pull.yaml/d settle.yaml\n"+commit+push+pull("site")+status, 0, "  ok  ", "!failed", "!pull#site has left")
	p.db1.Shell(t, `test ! -e /etc/settle-pull; ! find /etc/systemd/system | grep settle-pull`)
}

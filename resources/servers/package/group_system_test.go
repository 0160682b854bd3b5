//go:build linux

package pkg_test

// addExtra leaves one small enabled repository, and makes one with a newer tool and groups.
const addExtra = rpmTools + `
rm -rf /root/state /etc/yum.repos.d/* ` + locks + `; : >/etc/dnf/plugins/versionlock.list
rpm -qa --qf '%{NAME}\n' | grep -vx 'sh\|gpg-pubkey' | xargs -r rpm -e --allmatches
printf '[test]\nname=test\nbaseurl=file:///srv/rpms\ngpgcheck=0\n' >/etc/yum.repos.d/test.repo
rpms=/srv/extra; { sub tool 9 'Epoch: 9\n' ''; sub own 1 '' ''; sub member 1 'Requires: lib\n' ''; } | build 9
cat >comps.xml <<END
<?xml version="1.0" encoding="UTF-8"?>
<comps>
<group><id>kit</id><name>A Kit of Tools</name><uservisible>false</uservisible><packagelist>
<packagereq type="mandatory">member</packagereq><packagereq type="default">own</packagereq><packagereq type="optional">tool</packagereq>
</packagelist></group>
</comps>
END
createrepo_c -q --no-database -g $PWD/comps.xml $rpms
`

func (h rpms) exits(code int, want, command string, resources ...string) {
	h.t.Helper()
	h.host.exits(code, want, command, on(resources)...)
}

func (h rpms) testEnabled() {
	h.Shell(h.t, addExtra)
	const tool = "tool: {repositories: extra}"
	h.exits(1, "no repository has the id extra", "plan", tool)
	h.exits(0, "would install", "plan", tool+"\n  - repository:", "extra: {url: 'file:///srv/extra', options: {enabled: 0}}")

	// An update for another resource does not read the repository.
	h.Shell(h.t, `printf '[extra]\nname=extra\nenabled=0\nbaseurl=file:///srv/extra\ngpgcheck=0\n' >/etc/yum.repos.d/extra.repo`)
	h.exits(1, "dnf knows no package own", "apply", "own: {}")
	h.exits(0, "1 changed", "apply", tool)
	h.expect("tool", "9:9-1")

	h.exits(0, "1 changed", "apply --prune --undo manual", "sh: {}")
	h.expect("tool", "")
	h.exits(0, "package#tool", "undo --yes", "sh: {}")
	h.expect("tool", "9:9-1")
}

// testGroup uses the repository of testEnabled.
// dnf chooses the packages of a group, by default the mandatory and default ones. Their dependencies outlive the group.
func (h rpms) testGroup() {
	h.Shell(h.t, "unset HOME; rm -rf /root/state; rpm -e tool; rpm -i /srv/extra/noarch/own-1-1.noarch.rpm")
	const kit = `"@kit": {repositories: extra}`
	h.exits(1, "dnf knows no group with the id kit", "plan", `"@kit": {update: never}`)
	h.exits(0, "    + @kit group\n    + member 1-1\n    + lib 1.0-1\n", "plan -v", kit)
	h.exits(0, "    + @kit group\n    + with member, lib\n1 to install", "plan --out /root/plan.json", kit)
	h.exits(0, "1 changed", "apply --plan /root/plan.json", kit)
	h.expect("member", "1-1")

	h.exits(0, "    - @kit group\n    - member 1-1\n", "plan --prune --undo manual --out /root/plan.json", "sh: {}")
	h.exits(0, "1 changed", "apply --undo manual --plan /root/plan.json", "sh: {}")
	h.expect("member", "")
	h.expect("own", "1-1") // the group has not brought it
	h.exits(0, "package#@kit", "undo --yes", "sh: {}")
	h.expect("member", "1-1")

	h.Shell(h.t, "rm -rf /var/cache/dnf/* /var/cache/libdnf5/*")
	h.exits(0, "", "plan --detailed-exitcode", kit)
}

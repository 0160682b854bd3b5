package ssh

import (
	"os"
	"regexp"
	"testing"
)

// offerUpdate makes a repository the only one, whose update asks for a reboot. A small database is quick.
const offerUpdate = `mkdir -p /srv/repo/build/DEBIAN; cd /srv/repo
rm -rf /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/* /var/lib/apt/lists/*
dpkg-query -s dpkg | grep -vE '^(Pre-Depends|Depends|Breaks):' >status; cp status /var/lib/dpkg/status
echo 'deb [trusted=yes] copy:/srv/repo ./' >/etc/apt/sources.list
build() {
  printf 'Package: tool\nVersion: %s\nArchitecture: all\nMaintainer: t\nDescription: t\n' "$1" >build/DEBIAN/control
  dpkg-deb -Znone --build build "$1.deb"
}
build 1; dpkg -i 1.deb
printf '#!/bin/sh\ntouch /run/reboot-required\n' >build/DEBIAN/postinst; chmod 755 build/DEBIAN/postinst; build 2
{ cat build/DEBIAN/control; printf 'Filename: ./2.deb\nSize: %s\nSHA256: %.64s\n' "$(wc -c <2.deb)" "$(sha256sum <2.deb)"; } >Packages
printf 'Suite: t-security\nDate: %s\nSHA256:\n %.64s %s Packages\n' "$(date -Ru)" "$(sha256sum <Packages)" "$(wc -c <Packages)" >Release`

// testPatchRun applies the patch run of the guide, and its variant for saved plans.
func (b box) testPatchRun(t *testing.T, web2 box, reboot func(script string, code int, patterns ...string)) {
	t.Helper()
	page, err := os.ReadFile("../../docs/servers/rollouts.md")
	shown := regexp.MustCompile("(?s)file: patch.yaml -->\n```yaml\n(.*?)```.*`(settle apply .*?)`.*`(onlyif: .*?)`").FindStringSubmatch(string(page))
	if shown == nil {
		t.Fatalf("the guide has no patch run: %v", err)
	}
	manifest, apply, guard := shown[1], shown[2], shown[3]
	web2.Shell(t, offerUpdate)
	b.expect(t, "mkdir patch; cd patch; echo 'groups: {web: [web2]}' >hosts.yaml; cat >patch.yaml <<'E'\n"+manifest+"E", 0)
	b.expect(t, "cd patch; settle plan --sudo patch.yaml", 0, `upgrade#security +may run`, `exec#reboot +may run`)
	reboot("cd patch; "+apply, 0, `waiting for the reboot of exec#reboot`, `^web2 +2 changed`)
	b.expect(t, "cd patch; "+apply+" --detailed-exitcode", 0)

	web2.Shell(t, "dpkg -i /srv/repo/1.deb")
	const saved = "settle plan -q --sudo --out plan.json patch.yaml && settle apply --plan plan.json"
	reboot("cd patch; sed -i 's/when: .*/"+guard+"/' patch.yaml; "+saved, 0, `^web2 +2 changed`)
}

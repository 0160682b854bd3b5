//go:build linux

package pkg_test

import "strings"

// withRepositories returns the resources for a package and repositories.
func withRepositories(name string, repositories ...string) []string {
	return append([]string{name + ": {}\n  - repository:"}, repositories...)
}

// testOtherSources uses the key that testRepository has made.
//
// A conflicting file that comes after the repository is a warning in each run. A keyring that another source names outlives its repository. A
// priority is pinned to the host of the URL, or to the suites if another source has that host.
func (h *host) testOtherSources() {
	const (
		dir    = "/etc/apt/sources.list.d/"
		place  = "url: 'http://127.0.0.1:1/debian', suites: one"
		works  = "apt-get update --print-uris >/dev/null; "
		theirs = "echo 'deb [arch=amd64 signed-by=/share/www/vendor.gpg] http://127.0.0.1:1/debian/ one main' >" + dir + "debian.list"
	)
	h.Shell(h.t, theirs)
	for _, key := range []string{"", ", key: www/vendor.gpg"} {
		h.converges(withRepositories("dpkg", "nonfree: {"+place+", components: non-free"+key+"}")...)
		h.Shell(h.t, works+"grep -x 'Signed-By: /share/www/vendor.gpg' "+dir+"nonfree.sources")
	}

	// A package adds a source with another key later.
	h.Shell(h.t, "rm "+dir+"debian.list")
	declared := withRepositories("dpkg", "nonfree: {"+place+", key: www/vendor.gpg}")
	h.converges(declared...)
	h.Shell(h.t, strings.Replace(theirs, "/share/www/vendor.gpg", "/other.gpg", 1))
	h.exits(0, "debian.list has this repository with another Signed-By", "apply", declared...)
	h.Shell(h.t, "cd "+dir+"; rm debian.list nonfree.sources")

	// Two declared ones share a keyring, which stays while the second names it.
	first, second := "b: {"+place+", key: www/vendor.gpg}", "a: {"+place+", key: [www/vendor.gpg], components: more, options: {Types: deb deb-src}}"
	h.exits(0, "+Types: deb deb-src", "plan --strict --out /root/plan.json", withRepositories("dpkg", first, second)...)
	h.exits(0, "2 changed", "apply --plan /root/plan.json", withRepositories("dpkg", first, second)...)
	h.exits(0, "1 changed", "apply", withRepositories("dpkg", "b: {ensure: absent}")...)
	h.Shell(h.t, works+"grep settle-b.asc "+dir+"a.sources; rm /etc/apt/keyrings/settle-[ab].asc "+dir+"a.sources")
}

func (h *host) testPriority() {
	h.Shell(h.t, reset+debTools+`repo=/share/www/low; build lib 0.5 '' '' ''; publish`)
	defer h.Shell(h.t, "rm -f /etc/apt/sources.list.d/low.sources") // its server ends with this test
	web := h.serve()
	declare := func(more string) []string {
		return withRepositories("lib", "low: {url: "+web.URL+"/low, suites: ./, options: {Trusted: 'yes'}"+more+"}")
	}
	h.converges(declare(", priority: 900")...)
	h.expect("lib", "0.5 ii")
	h.converges(declare("")...)
	h.Shell(h.t, "test ! -e /etc/apt/preferences.d/settle-low.pref")
}

func (h *host) testReleasePackage() {
	h.Shell(h.t, reset+debTools+`repo=/srv/newer; build lib 9 '' '' ''; publish; apt-get -q update; repo=/share/www
build setup 1 '' 'echo deb [trusted=yes] file:/srv/newer ./ >/etc/apt/sources.list.d/newer.list' ''`)
	resources := []string{"setup: {source: www/setup_1_all.deb}", "lib: {require: package#setup}"}
	h.exits(0, "the result may differ", "plan --out /root/plan.json", resources...)
	h.exits(0, "2 changed", "apply --plan /root/plan.json", resources...)
	h.expect("lib", "9 ii")
	h.Shell(h.t, "dpkg -P setup; rm /etc/apt/sources.list.d/newer.list; apt-get -q update")
}

// testNamesake has another file that defines the id of a repository.
func (h rpms) testNamesake() {
	declared := []string{"lib: {provider: dnf}\n  - repository:", "vendor: {provider: dnf, url: 'file:///share/www/signed', priority: 10, options: {module_hotfixes: 1}}"}
	h.Shell(h.t, `printf '[vendor]\nbaseurl=file:///srv/rpms\n' >/etc/yum.repos.d/a.repo`)
	h.host.fails("dnf takes the repository vendor from /etc/yum.repos.d/a.repo", declared...)
	h.Shell(h.t, "rm /etc/yum.repos.d/a.repo")
	h.host.converges(declared...)
	h.Shell(h.t, "cd /etc/yum.repos.d; grep -x priority=10 vendor.repo; grep -x module_hotfixes=1 vendor.repo; rm vendor.repo")
}

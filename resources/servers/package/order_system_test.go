//go:build linux

package pkg_test

import "strings"

// testRepositoryFurtherDown has a file and a command that need the package above them, and a repository that
// needs the command above it. A file, a purge and a guard find nothing to do before the package. None of them says so.
func (h *host) testRepositoryFurtherDown() {
	h.Shell(h.t, debTools+`build early 1.0 '' 'mkdir /etc/early; touch /etc/early/default /etc/early.d/default; ln -s /bin/cp /usr/bin/early' ''; publish; apt-get -qq update`)
	path := h.Write(h.t, "order.yaml", `name: order
resources:
  - package: [early]
  - file: [/etc/early/conf: {content: one}, /etc/early/default: {ensure: absent, notify: exec#reload}]
  - file: [/etc/early.d: {ensure: directory, purge: true}]
  - exec:
      - reload: {command: echo once >>/etc/early/reloaded, provider: shell, refreshonly: true}
      - guarded: {command: touch /etc/early/guarded, onlyif: test -d /etc/early, creates: /etc/early/guarded}
      - copy: {command: early /etc/early/conf /etc/early/copy, creates: /etc/early/copy}
      - follow: {command: touch /etc/early/refreshed, refreshonly: true, subscribe: file#/etc/early/conf}
      - mirror: {command: install -D -m 644 /dev/null /srv/mirror/Packages, creates: /srv/mirror/Packages}
  - repository: [mirror: {url: "file:///srv/mirror", suites: ./, options: {Trusted: "yes"}}]
`)
	for _, command := range []string{"plan --out /root/order.json", "apply --plan /root/order.json", "apply --detailed-exitcode"} {
		argv := append([]string{"/share/settle"}, strings.Fields(command)...)
		if out, code := h.Run(h.t, append(argv, "--state-dir", "/root/state", path)...); code != 0 {
			h.t.Errorf("%s exits %d:\n%s", command, code, out)
		}
	}
	h.Shell(h.t, `rm /etc/apt/sources.list.d/mirror.sources; dpkg -P early
grep -q one /etc/early/copy; test -e /etc/early/refreshed; test ! -e /etc/early/default; test ! -e /etc/early.d/default
test -e /etc/early/guarded; test "$(cat /etc/early/reloaded)" = once`)
}

//go:build linux

package pkg_test

func (h *host) testUndo() {
	defer h.Shell(h.t, "rm -rf /root/state") // the later subtests use the packages that it holds
	h.Shell(h.t, "apt-get -qq update; "+reset+"rm -rf /root/state; apt-get -qy install app tool=1.0-1 2>&1; echo mine >/etc/tool.conf")
	h.exits(0, "3 changed", "apply --undo manual", "tool: {ensure: absent}", "lib: {ensure: absent, removals: true}", "mta: {hold: true}")
	h.exits(0, "package#tool", "undo --yes", "tool: {}")
	h.expect("tool", "1.0-1 ii")
	h.expect("app", "1.0 ii")
	h.expect("mta", "")
	if got := h.Shell(h.t, "cat /etc/tool.conf; apt-mark showauto; apt-mark showhold"); got != "mine\nlib\n" {
		h.t.Errorf("configuration, automatic and held packages: %q", got)
	}
	h.exits(0, "1 held", "plan --undo manual", "tool: {ensure: latest}") // after settle undo, an edit does not end the hold
	h.exits(0, "it upgrades tool", "plan -v --undo manual --again", "tool: {ensure: latest}")

	// No source has the former version.
	h.Shell(h.t, `apt-get -qy install mta 2>&1; sed -i '/^Package: mta$/,/^$/s/^Version: .*/Version: 0.9/' /var/lib/dpkg/status`)
	h.exits(0, "1 changed", "apply --undo manual --again", "mta: {ensure: absent}")
	h.exits(0, "and was 0.9", "undo --yes", "mta: {ensure: absent}")
	h.exits(1, "1 held", "apply --undo manual", "mta: {ensure: absent}")
	h.exits(0, "1 changed", "apply --undo manual --again", "mta: {ensure: absent}")

	// Its dependency stays, so the next install is a smaller transaction.
	h.Shell(h.t, "apt-get -qy purge app lib 2>&1")
	h.exits(0, "1 changed", "apply --undo manual", "app: {}")
	h.exits(0, "package#app", "undo --yes", "app: {}")
	h.exits(1, "1 held", "apply --undo manual", "app: {}")

	// One transaction installs both.
	h.Shell(h.t, "apt-get -qy purge mta tool 2>&1")
	h.exits(0, "2 changed", "apply --undo manual --again", "mta: {}", "tool: {}")
	h.exits(0, "1 changed", "undo --yes --only package#mta", "mta: {}", "tool: {}")
	h.expect("mta", "")
	h.expect("tool", "2:0.5-1 ii")
	h.exits(0, "package#tool", "undo --yes", "mta: {}", "tool: {}")
	h.expect("tool", "2:0.5-1 rc")

	// One transaction removes both.
	h.Shell(h.t, "apt-get -qy install mta tool 2>&1")
	h.exits(0, "2 changed", "apply --undo manual --again", "mta: {ensure: absent}", "tool: {ensure: absent}")
	h.exits(0, "package#mta", "undo --yes --only package#mta", "mta: {}", "tool: {}")
	h.expect("tool", "2:0.5-1 rc")
}

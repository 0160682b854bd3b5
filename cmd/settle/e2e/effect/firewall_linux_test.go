package effect_test

import "testing"

func (h host) testKeptRule(t *testing.T) {
	const kept = "check:settle/unmet/ufw_rule#ssh"
	allow := func(from string) {
		h.declare(t, "prune: true", "ufw_rule: [ssh: {port: 22, protocol: tcp, from: "+from+"}]", "file: [/srv/other: {content: a}]")
	}
	expectSilence := func(line string) {
		t.Helper()
		if out := h.expect(t, line, 0); out != "" {
			t.Errorf("%s prints:\n%s", line, out)
		}
	}
	allow("any")
	h.Shell(t, "sed -i s/^IPV6=yes/IPV6=no/ /etc/default/ufw; sed -i s/^LOGLEVEL=.*/LOGLEVEL=off/ /etc/ufw/ufw.conf")
	expectSilence("settle apply -q")
	h.Shell(t, "ufw --force enable")
	defer h.Shell(t, "ufw disable")

	allow("203.0.113.10")
	h.expect(t, "settle apply -q", 1, kept)
	expectSilence("settle apply -q --only file#/srv/other")
	h.expect(t, "settle apply -o json", 1, `"gate": true`, `!"new"`)
	h.expect(t, "settle status", 1, "left behind to keep ssh open: ufw_rule#ssh", "from=any")

	allow("any")
	expectSilence("settle apply -q")
	h.expect(t, "settle status", 0, "!keep ssh open")
	allow("203.0.113.10")
	h.expect(t, "settle apply -q", 1, kept)
	h.expect(t, "settle forget ufw_rule#ssh && settle apply -q && settle status", 0, "!keep ssh open")
}

func (h host) testUndoOfNarrowedRule(t *testing.T) {
	apply := func(from string) {
		t.Helper()
		h.declare(t, "prune: true", "ufw_rule: [db: {port: 5432, protocol: tcp, from: "+from+"}]", "file: [/srv/other: {content: '"+from+"'}]")
		h.expect(t, "settle apply --again", 0)
	}
	const rules = "ufw show added"
	apply("any")
	apply("[10.0.0.7, 10.0.0.8]")
	h.expect(t, "settle undo --yes", 0, "stays closed: ufw_rule 5432")
	h.expect(t, "grep any /srv/other; "+rules, 0, "10.0.0.7", "10.0.0.8", "!allow 5432/tcp")

	apply("[10.0.0.7]")
	h.expect(t, "settle undo --yes", 0, "stays closed: ufw_rule 5432")
	h.expect(t, rules, 0, "10.0.0.7", "!10.0.0.8")
	h.expect(t, "settle undo --yes --force --only ufw_rule#db", 0, "open again")
	h.expect(t, rules, 0, "10.0.0.7", "10.0.0.8")

	h.declare(t, "prune: true", "file: [/srv/other: {content: a}]")
	h.expect(t, "settle apply -q --again && "+rules, 0, "!5432")
}

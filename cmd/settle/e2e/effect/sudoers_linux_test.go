package effect_test

import (
	"fmt"
	"testing"
)

func (h host) testSudoers(t *testing.T) {
	const (
		auto         = "prune: true"
		right, wrong = "backup ALL=(ALL) NOPASSWD: /bin/true", "backup ALL=(ALL NOPASSWD: /bin/true"
	)
	file := func(name, rule string) string {
		return fmt.Sprintf(`file: [/etc/sudoers.d/%s: {content: "%s\n"}]`, name, rule)
	}
	const cleanUp = "rm -f /etc/sudoers.d/*"
	t.Run("only the wrong file goes back", func(t *testing.T) {
		defer h.Shell(t, cleanUp)
		h.declare(t, auto, file("a", right), file("b", wrong))
		h.expect(t, "settle apply -q", 1, "check:settle/sudoers passes again", "/etc/sudoers.d/b:1:", "!note:")
		h.expect(t, "settle apply", 1, "held")
		h.Shell(t, "test -e /etc/sudoers.d/a && test ! -e /etc/sudoers.d/b")
		h.declare(t, auto, file("a", right), file("b", right))
		h.expect(t, "settle apply", 0, "1 changed", "!visudo")
	})
	t.Run("the former rule survives", func(t *testing.T) {
		defer h.Shell(t, cleanUp)
		h.declare(t, auto, file("a", right))
		h.expect(t, "settle apply", 0)
		for _, name := range []string{"a", "renamed"} {
			h.declare(t, auto, file(name, wrong))
			h.expect(t, "settle apply", 1, "check:settle/sudoers passes again")
			h.expect(t, "cat /etc/sudoers.d/*", 0, right, "!"+wrong)
		}
	})
	h.Shell(t, "mkdir /share/rules; echo nonsense >/share/rules/a")
	for name, resource := range map[string]string{
		"line":       `line: [a: {path: /etc/sudoers, line: Defaults no_such_flag}]`,
		"tree":       `file: [/etc/sudoers.d: {source: rules, recurse: true}]`,
		"after fact": file("a", "${host.rule}"),
	} {
		t.Run(name, func(t *testing.T) {
			defer h.Shell(t, cleanUp)
			h.declare(t, auto+"\nfacts: {rule: {command: echo nonsense, require: file#first}}",
				fmt.Sprintf("file: [first: {path: /srv/first, content: %s}]", name), resource)
			h.expect(t, "settle apply", 1, "check:settle/sudoers passes again")
		})
	}
	t.Run("a note without undo", func(t *testing.T) {
		defer h.Shell(t, cleanUp)
		h.declare(t, "undo: never", file("a", wrong))
		h.expect(t, "settle apply --strict", 0, "note:", "visudo refuses /etc/sudoers.d/a:1:")
		h.expect(t, "settle apply", 0, "!visudo")
	})
	t.Run("a file that was wrong before", func(t *testing.T) {
		defer h.Shell(t, cleanUp)
		h.Shell(t, "echo nonsense | tee /etc/sudoers.d/a /etc/sudoers.d/foreign")
		line := fmt.Sprintf("line: [a: {path: /etc/sudoers.d/a, line: %q}]", right)
		h.declare(t, auto, line)
		h.expect(t, "settle apply --strict", 0, "visudo refuses /etc/sudoers.d/a:1:", "!foreign")
		h.declare(t, auto, line, file("b", wrong))
		h.expect(t, "settle apply", 1, "visudo refuses /etc/sudoers.d/b:1:")
	})
	t.Run("what sudo accepts or skips", func(t *testing.T) {
		defer h.Shell(t, cleanUp)
		h.Shell(t, "echo Defaults no_such_flag >/etc/sudoers.d/foreign")
		h.declare(t, auto, file("a", `Cmnd_Alias USED = /bin/true\nCmnd_Alias UNUSED = /bin/false`),
			file("b", "backup ALL = USED, UNDEFINED"), file("notes.txt", "nonsense"))
		h.expect(t, "settle apply --strict", 0, "!visudo")
	})
}

//go:build linux

package catalogue_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// readGuide returns a page of the book on servers. Each pair of texts is a value of the page, and the one that the reader writes in its place.
func readGuide(t *testing.T, name string, pairs ...string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/servers/" + name)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(string(text), pairs[i]) {
			t.Fatalf("%s lacks %q", name, pairs[i])
		}
	}
	return strings.NewReplacer(pairs...).Replace(string(text))
}

// upTo returns the part of a page before a text.
func upTo(t *testing.T, page, end string) string {
	t.Helper()
	part, _, ok := strings.Cut(page, end)
	if !ok {
		t.Fatalf("the page lacks %q", end)
	}
	return part
}

var (
	fencedBlock = regexp.MustCompile("(?:<!-- file: (\\S+) -->\n(?:<!--.*\n)?)?```\\w+\n((?s).*?)```")
	typedStep   = regexp.MustCompile(`\$ (.*\n(?:> .*\n)*)((?:[^$].*\n)*)`)
)

// follow saves the files of a page, and types its commands. It calls before, which may be nil, with each command.
func (p project) follow(t *testing.T, page string, before func(command string)) {
	t.Helper()
	for _, block := range fencedBlock.FindAllStringSubmatch(page, -1) {
		switch name, text := block[1], block[2]; {
		case name != "":
			p.save(t, name, text)
		case strings.HasPrefix(text, "include:"):
			p.save(t, "settle.yaml", upTo(t, p.expect(t, "cat settle.yaml", 0), "include:")+text)
		case strings.HasPrefix(text, "$ "):
			for _, step := range typedStep.FindAllStringSubmatch(text, -1) {
				if before != nil {
					before(step[1])
				}
				p.typeCommand(t, strings.ReplaceAll(step[1], "\n> ", "\n"), step[2])
			}
		}
	}
}

// typeCommand runs a command, which has to print what the page shows. A "…" does not stand for a warning.
func (p project) typeCommand(t *testing.T, command, shown string) {
	t.Helper()
	out := p.expect(t, command, strings.Count(command, "# exit 1"))
	t.Logf("$ %s%s", command, out)
	pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(shown)), "…", ".*")
	if !regexp.MustCompile(`(?s)\A`+pattern+`\s*\z`).MatchString(out) || strings.Contains(out, "warning:") != strings.Contains(shown, "warning:") {
		t.Errorf("the page shows:\n%s", shown)
	}
}

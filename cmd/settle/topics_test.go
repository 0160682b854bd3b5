//go:build unix

package main

import (
	"go/ast"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/settle-cm/settle/testdata/tier"
)

// The layout loses no word and changes no example, leaves no markup, and names only topics that exist.
func TestHelpShowsEachPageWhole(t *testing.T) {
	tier.SkipIfShort(t)
	m := (&app{}).openManual()
	hidden, word := regexp.MustCompile(`(?s)<!--.*?-->|\]\(\S+\)`), regexp.MustCompile(`\w+`)
	markup, named := regexp.MustCompile("(?m)^<!--|^```|\\]\\(\\S+\\.md|^\\|---"), regexp.MustCompile(`\[help\s+([^\s[]+?)\]`)
	topics := map[string]bool{}
	for name, page := range readPagesOf(t, "*") {
		if !strings.Contains(name, "/docs/") || path.Base(name) == "README.md" {
			continue
		}
		shown, err := m.Show(path.Base(name))
		if err != nil || markup.MatchString(shown) {
			t.Errorf("%s: error %v, markup %q", name, err, markup.FindString(shown))
		}
		parts := word.FindAllString(hidden.ReplaceAllString(docFence.ReplaceAllString(page, ""), " "), -1)
		for _, example := range docFence.FindAllString(page, -1) {
			_, code, _ := strings.Cut(strings.TrimSuffix(example, "```"), "\n")
			parts = append(parts, code)
		}
		if lost := slices.DeleteFunc(parts, func(part string) bool { return strings.Contains(shown, part) }); len(lost) > 0 {
			t.Errorf("%s has lost %q", name, lost)
		}
		for _, found := range named.FindAllStringSubmatch(shown, -1) {
			topics[found[1]] = true
		}
	}
	checkTopics(t, slices.Collect(maps.Keys(topics)))
}

func TestErrorsNameTopicsThatExist(t *testing.T) {
	var topics []string
	walkCode(t, "..", func(_ string, file *ast.File) {
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.CallExpr)
			if !ok || !strings.HasSuffix(types.ExprString(call.Fun), ".See") {
				continue
			}
			if text, isText := call.Args[0].(*ast.BasicLit); isText {
				topics = append(topics, strings.Trim(text.Value, `"`))
			}
		}
	})
	checkTopics(t, topics)
	checkTopics(t, slices.Collect(maps.Values(commandTopics)))
}

// Released programs print topics, also on a host whose admin has a later settle.
func TestFormerTopicsLeadToTheirText(t *testing.T) {
	m := (&app{}).openManual()
	for former := range m.Moved {
		if _, err := m.Show(former); err != nil {
			t.Errorf("settle help %s: %v", former, err)
		}
	}
	for former, title := range map[string]string{
		"deciding#services":         "Services",
		"properties#package":        "package",
		"package":                   "package",
		"flags-for-other-machines":  "Flags for other machines",
		"helpers":                   "provision",
		"access-guide":              "Who must get in",
		"state#where-it-is":         "Where it is",
		"state#owed-refreshes":      "Owed refreshes",
		"undo-guide":                "Checks and undo",
		"checks":                    "Checks",
		"identity":                  "The name of a manifest",
		"editions":                  "Editions",
		"job-log#secrets":           "Masks and tokens",
		"exec#on-servers":           "What servers add",
		"backups#restore":           "One file",
		"backups#a-lost-server":     "A lost server",
		"Writing-A-Type.md#test-it": "2. Run its cases",
	} {
		first, _, _ := strings.Cut(readHelp(t, "help "+former), "\n")
		if !strings.Contains(first, "# "+title) {
			t.Errorf("settle help %s begins with %q, want %q", former, first, title)
		}
	}
}

func checkTopics(t *testing.T, topics []string) {
	t.Helper()
	if len(topics) == 0 {
		t.Fatal("no topic was found")
	}
	m := (&app{}).openManual()
	for _, topic := range topics {
		if _, err := m.Show(topic); err != nil || slices.Contains(m.Commands, topic) {
			t.Errorf("settle help %s shows no page: %v", topic, err)
		}
	}
}

func TestHelpFitsAScreenAndNamesEveryPage(t *testing.T) {
	all := readHelp(t, "help --all")
	var names []string
	for _, topic := range (&app{}).openManual().ListTopics() {
		names = append(names, topic.Name)
		if !strings.Contains(all, "\n  "+topic.Name+"  ") {
			t.Errorf("settle help --all has no line for %s", topic.Name)
		}
	}
	checkScreen(t, readHelp(t, "help"), 45, names)
}

func TestSearchBeginsWithThePageAboutTheWord(t *testing.T) {
	tier.RequireLong(t, "it searches the manual for each word")
	for _, c := range []struct{ word, want, why string }{
		{"exec", "exec", "the name"},
		{"undo", "undo-reference", "a part of the name, before an earlier line of the index"},
		{"ssh", "ssh", "the name, before an earlier title"},
		{"backup", "backups", "a plural"},
		{"secret", "secrets", "a plural"},
		{"provision", "provision", "the name"},
		{"leaver", "logins", "the title"},
		{"timer", "unattended", "the title, before an earlier line of the index"},
		{"hold", "undo-reference", "the index, before a heading"},
		{"docker", "containers", "the index, in another case"},
		{"CI", "ci-reference", "a whole word, before the name deciding"},
		{"exit codes", "reference", "several words"},
		{"afterwards", "undo-reference#afterwards", "a heading, before the text"},
		{"troublesh", "troubleshooting", "a part of a word"},
	} {
		if got, _, _ := strings.Cut(readHelp(t, "help --search "+c.word), "\n"); got != c.want {
			t.Errorf("%s: the first place is %s, want %s (%s)", c.word, got, c.want, c.why)
		}
	}
}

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

func TestMessagesNameTopicsThatExist(t *testing.T) {
	topics := slices.Collect(maps.Values(commandTopics))
	for _, folder := range []string{"cmd", "manifests", "model", "providers", "resources"} {
		walkCode(t, path.Join(top, folder), func(_ string, file *ast.File) {
			for node := range ast.Preorder(file) {
				topics = append(topics, listTopicsIn(node)...)
			}
		})
	}
	isEnglish := func(word string) bool { return slices.Contains([]string{"lists", "on", "puts"}, word) }
	checkTopics(t, slices.DeleteFunc(topics, isEnglish))
}

var (
	topicInText = regexp.MustCompile(`settle help ([a-z][a-z0-9#-]*)`)
	quotedTopic = regexp.MustCompile(`^"([a-z][a-z0-9#-]*)"$`)
	takesATopic = regexp.MustCompile(`(\.See|Topic)$`)
)

// listTopicsIn returns the topics that a string mentions. If node is a call of See, or a field, constant or function that
// supplies a topic, it returns the strings in node that have the form of a topic.
func listTopicsIn(node ast.Node) []string {
	var name ast.Expr
	switch n := node.(type) {
	case *ast.BasicLit:
		return matchStrings(n, topicInText)
	case *ast.CallExpr:
		if takesATopic.MatchString(types.ExprString(n.Fun)) && len(n.Args) == 1 {
			return matchStrings(n.Args[0], quotedTopic)
		}
	case *ast.KeyValueExpr:
		name = n.Key
	case *ast.ValueSpec:
		name = n.Names[0]
	case *ast.AssignStmt:
		name = n.Lhs[len(n.Lhs)-1]
	case *ast.FuncDecl:
		if n.Name.Name == "TopicOf" {
			return matchStrings(n, quotedTopic)
		}
	}
	if name == nil || !takesATopic.MatchString(types.ExprString(name)) {
		return nil
	}
	return matchStrings(node, quotedTopic)
}

// matchStrings returns the first group of each match of pattern in the literals below node.
func matchStrings(node ast.Node, pattern *regexp.Regexp) (found []string) {
	for inner := range ast.Preorder(node) {
		if text, isLiteral := inner.(*ast.BasicLit); isLiteral {
			for _, match := range pattern.FindAllStringSubmatch(text.Value, -1) {
				found = append(found, match[1])
			}
		}
	}
	return found
}

func TestATopicHasSeveralSpellings(t *testing.T) {
	for topic, title := range map[string]string{
		"package":                  "package",
		"flags-for-other-machines": "Flags for other machines",
		"undo-reference#checks":    "Checks",
		"Undo-Reference.md#checks": "Checks",
	} {
		first, _, _ := strings.Cut(readHelp(t, "help "+topic), "\n")
		if !strings.Contains(first, "# "+title) {
			t.Errorf("settle help %s begins with %q, want %q", topic, first, title)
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

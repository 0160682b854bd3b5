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
		"package": "package", "app": "app", "exit-codes": "Exit codes", "undo-guide#checks": "Checks", "Undo.md#checks": "Checks", "0.12": "Upgrading",
		// The README and the messages of 0.12 name these.
		"ten-minutes": "Ten minutes", "pipelines": "CI", "daily#owed-refreshes": "Owed refreshes", "alerts": "Monitoring", "catalogue": "Roles",
		"undo-reference#checks": "Checks", "state-reference#a-state-that-travels": "A state", "ssh-reference#saved-plans": "Saved plans",
		"templates-reference": "Templates", "logins#who-must-get-in": "Who must get in", "logins#who-must-stay-out": "Who must stay out",
		"server-undo#access-that-returns": "Access that returns", "server-pipelines": "Unattended", "server-provision": "Enrolling",
		"server-migrating": "From Ansible",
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

// The questions are model-written. Each answer has to be among the first three hits.
func TestSearchAnswersQuestions(t *testing.T) {
	tier.SkipIfShort(t)
	for words, want := range map[string]string{
		"task arguments": "tasks#arguments", "parallel tasks": "deciding#run-tasks-in-parallel", "task exit code": "reference#exit-codes",
		"force rerun": "deciding#force-a-command-to-run", "inputs runs again": "builds#why-did-my-build-run-again", "pipefail": "deciding#pipes",
		"refresh guards": "deciding#refreshes", "after a failure": "deciding#what-still-runs-after-a-failure", "action inputs": "action",
		"output variable": "values#use-one-steps-output-in-the-next", "held": "undo-guide#end-a-hold", "app properties": "app",
		"remove user": "logins#remove-a-user-who-has-left", "one host": "ssh#apply-to-one-host-only", "removal waits": "removing#why-a-removal-waits",
		"how do I run a command as another user": "commands#run-as-another-user", "troublesh": "troubleshooting", "retries": "manifest#tries",
	} {
		hits := slices.DeleteFunc(strings.Split(readHelp(t, "help --search "+words), "\n"), func(line string) bool { return strings.HasPrefix(line, " ") })
		if first := hits[:min(len(hits), 3)]; !slices.Contains(first, want) {
			t.Errorf("%s: the first hits are %q, want %s among them", words, first, want)
		}
	}
}

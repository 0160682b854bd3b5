//go:build unix

package main

import (
	"go/ast"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The layout loses no word and changes no example, leaves no markup, and names only topics that exist.
func TestHelpShowsEachPageWhole(t *testing.T) {
	m := (&app{}).openManual()
	hidden, word := regexp.MustCompile(`(?s)<!--.*?-->|\]\(\S+\)`), regexp.MustCompile(`\w+`)
	markup, named := regexp.MustCompile("(?m)^<!--|^```|\\]\\(\\S+\\.md|^\\|---"), regexp.MustCompile(`\[help\s+(\S+?)\]`)
	topics := map[string]bool{}
	for name, page := range readManual(t) {
		shown, err := m.Show(name)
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

// readManual returns the pages of both programs by the names of their files, without the index.
func readManual(t *testing.T) map[string]string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(top, "cmd", "*", "docs", "*.md"))
	if err != nil || len(names) == 0 {
		t.Fatalf("%d pages, %v", len(names), err)
	}
	pages := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		pages[filepath.Base(name)] = string(text)
	}
	delete(pages, "README.md")
	return pages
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

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/cmd/internal/cli/cmdline"
	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/testdata/tier"
)

// readHelp returns what a command line prints, which has to succeed.
func readHelp(t *testing.T, line string) string {
	t.Helper()
	var out, log strings.Builder
	if code := runProgram(strings.Fields(line), nil, &out, &log); code != 0 || log.Len() > 0 {
		t.Fatalf("settle %s exits %d: %s", line, code, &log)
	}
	return out.String()
}

// checkScreen checks that a text fits a screen of 80 columns, and has each name as a word.
func checkScreen(t *testing.T, text string, height int, names []string) {
	t.Helper()
	if n := strings.Count(text, "\n"); n > height {
		t.Errorf("%d lines, want at most %d:\n%s", n, height, text)
	}
	for line := range strings.SplitSeq(text, "\n") {
		if columns.Cells(line) > 80 {
			t.Errorf("more than 80 columns: %s", line)
		}
	}
	words := strings.Fields(strings.ReplaceAll(text, ",", " "))
	for _, name := range names {
		if !slices.Contains(words, name) {
			t.Errorf("%s is not named:\n%s", name, text)
		}
	}
}

// mapCommands returns a command and all commands below it, by their paths.
func mapCommands(node *kong.Node, byPath map[string]*kong.Node) map[string]*kong.Node {
	byPath[node.Path()] = node
	for _, child := range node.Children {
		mapCommands(child, byPath)
	}
	return byPath
}

func TestShortHelpFitsAScreenAndNamesEverything(t *testing.T) {
	tier.SkipIfShort(t)
	for path, node := range mapCommands(commandModel(), map[string]*kong.Node{}) {
		t.Run(node.FullPath(), func(t *testing.T) {
			var names []string
			for _, flag := range slices.Concat(node.AllFlags(true)...) {
				names = append(names, "--"+flag.Name)
			}
			for _, child := range node.Children {
				names = append(names, child.Name)
			}
			text := readHelp(t, path+" -h")
			_, examples, _ := strings.Cut(text, "\nExamples:\n")
			examples, lists, _ := strings.Cut(examples, "\n\n")
			checkScreen(t, text, 35, nil)
			checkScreen(t, lists, 35, names)
			if !strings.Contains(examples, node.FullPath()) {
				t.Errorf("no example:\n%s", text)
			}
			if !strings.HasSuffix(text, node.FullPath()+" --help\n") {
				t.Errorf("the last line does not name --help:\n%s", text)
			}
		})
	}
}

func TestCommonCommandsAndFlagsExist(t *testing.T) {
	commands := mapCommands(commandModel(), map[string]*kong.Node{})
	for path, names := range commonNames {
		node := commands[path]
		if node == nil {
			t.Fatalf("there is no command %q", path)
		}
		for name := range strings.FieldsSeq(names) {
			if cmdline.FindCommand(node, name) == nil && cmdline.FindFlag(node, "--"+name) == nil {
				t.Errorf("%s has no command or flag %s", node.FullPath(), name)
			}
		}
	}
}

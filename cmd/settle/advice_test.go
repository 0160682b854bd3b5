package main

import (
	"io"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/cli/cmdline"
)

func TestWrongCommandLinesSayWhatToWrite(t *testing.T) {
	for _, row := range []struct{ line, want string }{
		{"converge", `unknown command converge; did you mean "settle apply"?`},
		{"rollback", `unknown command rollback; did you mean "settle undo"?`},
		{"noop --help", `unknown command noop; did you mean "settle plan"?`},
		{"site.yaml", `unknown command site.yaml; did you mean "settle apply site.yaml"?`},
		{"sub/site.yml --only x#y", `unknown command sub/site.yml; did you mean "settle apply sub/site.yml"?`},
		{"aply", `unknown command aply; did you mean "apply"?`},
		{"zzzzzz", `unknown command zzzzzz`},
		{"helper run.yaml --helper x", `unexpected argument run.yaml`},
		{"graph a.yaml run", `unexpected argument run`},
		{"type list https://ana:token@example.org/roles", `unexpected argument https://***@example.org/roles`},
		{"list -o https://token@example.org", `--output must be one of "text","json" but got "https://***@example.org"`},
		{"apply --dry-run", `unknown flag --dry-run; did you mean "settle plan"?`},
		{"apply --dry-run=true", `unknown flag --dry-run; did you mean "settle plan"?`},
		{"apply -n", `unknown flag -n; did you mean "settle plan"?`},
		{"apply -y", `unknown flag -y; did you mean "settle apply"?`},
		{"apply -z", `unknown flag -z`},
		{"apply --onyl a#b", `unknown flag --onyl; did you mean "--only"?`},
		{"apply --out x", `unknown flag --out; it is a flag of settle plan`},
		{"apply --all", `unknown flag --all; it is a flag of settle forget, pause, resume, capture, help`},
		{"apply --json", `unknown flag --json; did you mean "--output json"?`}, // which version takes
		{"task --stream", `unknown flag --stream; leave it out, because a task always streams its output`},
		{"task --taskfile x", `unknown flag --taskfile; to name a manifest, use -f FILE`},
		{"task --jobs 2", `unknown flag --jobs; did you mean "--parallel"?`},
		{"task --target x", `unknown flag --target; to pass it to the task, write -- before it`}, // it has no --only
		{"apply --zzzzzz", `unknown flag --zzzzzz`},
		{"plan --only", `--only: REF is missing`},
		{"plan --tags", `--tags: TAG is missing`},
		{"plan --grace", `--grace: TIME is missing`},
		{"plan --parallel", `--parallel: N is missing`},
		{"plan -o", `--output: FORMAT is missing`},
		{"plan -o html", `--output: html is written only to a file; use --report html=FILE`},
		{"apply --output=metrics", `--output: metrics is written only to a file; use --report metrics=FILE`},
		{"validate -ojunit", `--output: junit is written only to a file; use --report junit=FILE`},
		{"plan -o pdf", `--output must be one of "text","json","jsonl" but got "pdf"`},
		{"list -o html", `--output must be one of "text","json" but got "html"`}, // it has no --report
		{"plan --report", `--report: FORMAT=FILE is missing`},
		{"plan --parallel x", `--parallel: want an integer, got "x"`},
		{"completion", `SHELL is missing. The shell: bash, zsh or fish`},
	} {
		_, _, err := parseArgs(strings.Fields(row.line), io.Discard)
		if err == nil || err.Error() != row.want {
			t.Errorf("settle %s: %v\nwant %s", row.line, err, row.want)
		}
		if err != nil && !strings.Contains(shortUsage(err), "More: settle") {
			t.Errorf("settle %s: no usage behind it", row.line)
		}
	}
	_, _, err := parseArgs([]string{""}, io.Discard)
	if err == nil || !strings.Contains(err.Error(), "is empty") {
		t.Errorf("an empty word: %v", err)
	}
}

// What is suggested is there, and nobody is led away from what is.
func TestOtherToolsWordsLeadToOurs(t *testing.T) {
	root := commandModel()
	flags := map[string]bool{}
	for _, node := range root.Leaves(false) {
		for _, group := range node.AllFlags(false) {
			for _, flag := range group {
				flags["--"+flag.Name] = true
				if flag.Short != 0 {
					flags["-"+string(flag.Short)] = true
				}
			}
		}
	}
	for theirs, ours := range cmdline.CommandReplacements {
		if cmdline.FindCommand(root, ours) == nil || cmdline.FindCommand(root, theirs) != nil {
			t.Errorf("%s leads to %s", theirs, ours)
		}
	}
	for theirs, ours := range cmdline.FlagReplacements {
		word, _, _ := strings.Cut(ours, " ")
		if command, ok := strings.CutPrefix(ours, "settle "); ok {
			name, _, _ := strings.Cut(command, " ")
			if cmdline.FindCommand(root, name) == nil {
				t.Errorf("%s leads to %s", theirs, ours)
			}
		} else if !flags[word] {
			t.Errorf("%s leads to %s", theirs, ours)
		}
	}
}

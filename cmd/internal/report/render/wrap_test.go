package render

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/report/columns"
	"github.com/settle-cm/settle/model"
)

// A terminal breaks a longer line inside a word.
func TestNoLineIsWiderThanTheTerminal(t *testing.T) {
	const width = 60
	failed := outcome("exec#a", 1, model.Failed, "exit 1")
	failed.Command, failed.Output = strings.Repeat("word ", 30), strings.Repeat("word ", 30)
	ignored := outcome("exec#b", 2, model.Failed, "exit 1")
	ignored.Ignored = true
	applied := report("apply", 1, []model.ResourceReport{failed, ignored, outcome("exec#c", 3, model.Changed, ""), outcome("exec#d", 4, model.Skipped, "exec#a failed")})
	planned := report("plan", 0, []model.ResourceReport{outcome("exec#a", 1, model.WouldRun, "runs every time")})
	for _, text := range [][]byte{
		Text([]model.Report{applied, planned}, Options{Verbose: true, Columns: width}),
		History([]model.RunRecord{{Run: "20260102T030405Z-abcdef", User: "root", ExitCode: new(1), Summary: applied.Summary}}, width),
		Owed(nil, []Unfinished{{ID: "exec#a", Run: "20260102T030405Z-abcdef"}}, width),
	} {
		for _, line := range splitLines(string(text)) {
			if columns.Cells(line) > width {
				t.Errorf("too long: %s", line)
			}
		}
	}
}

func TestASummaryKeepsEachCountWithItsWords(t *testing.T) {
	const want = "1 to create, 1 to install, 1 to change,\n  2 may run, 5 unchanged"
	if got := wrapCounts(strings.Join(strings.Fields(want), " "), 44); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

package render

import (
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestLongLinesAreWrappedAtSpaces(t *testing.T) {
	const text = "replace app.conf: permission denied"
	for _, tt := range []struct {
		start, indent, columns int
		want                   string
	}{
		{0, 4, 0, text},
		{0, 4, 35, text},
		{0, 4, 34, "replace app.conf: permission\n    denied"},
		{10, 2, 30, "replace app.conf:\n  permission denied"},
		{0, 20, 30, text}, // too narrow
	} {
		if got := wrap(text, tt.start, tt.indent, tt.columns); got != tt.want {
			t.Errorf("%+v: %q", tt, got)
		}
	}
}

func TestWordTooLongForItsColumnBeginsFurtherLeft(t *testing.T) {
	got := wrap("by file#/etc/nginx/conf.d/hello.conf again", 12, 12, 40)
	if want := "by\n    file#/etc/nginx/conf.d/hello.conf\n            again"; got != want {
		t.Errorf("%q", got)
	}
}

// A terminal breaks a longer line inside a word.
func TestNoLineIsWiderThanTheTerminal(t *testing.T) {
	const columns = 60
	failed := outcome("exec#a", 1, model.Failed, "exit 1")
	failed.Command, failed.Output = strings.Repeat("word ", 30), strings.Repeat("word ", 30)
	ignored := outcome("exec#b", 2, model.Failed, "exit 1")
	ignored.Ignored = true
	applied := report("apply", 1, []model.ResourceReport{failed, ignored, outcome("exec#c", 3, model.Changed, ""), outcome("exec#d", 4, model.Skipped, "exec#a failed")})
	planned := report("plan", 0, []model.ResourceReport{outcome("exec#a", 1, model.WouldRun, "runs every time")})
	for _, text := range [][]byte{
		Text([]model.Report{applied, planned}, Options{Verbose: true, Columns: columns}),
		History([]model.RunRecord{{Run: "20260102T030405Z-abcdef", User: "root", ExitCode: new(1), Summary: applied.Summary}}, columns),
		Owed(nil, []Unfinished{{ID: "exec#a", Run: "20260102T030405Z-abcdef"}}, columns),
	} {
		for _, line := range splitLines(string(text)) {
			if Cells(line) > columns {
				t.Errorf("too long: %s", line)
			}
		}
	}
}

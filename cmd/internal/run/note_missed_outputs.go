package run

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/mode"
	"github.com/settle-cm/settle/model"
)

// noteMissedOutputs adds a note for each selected loop over files() that lacks a file which this run creates. The next apply
// finds the file, so it has no note.
func (r *run) noteMissedOutputs() {
	missed := slices.DeleteFunc(slices.Clone(r.l.Whole.MissedOutputs), func(m model.MissedOutput) bool { return !r.createsForLoop(m) })
	for len(missed) > 0 {
		first := missed[0]
		var paths, commands []string
		for len(missed) > 0 && missed[0].Pos == first.Pos {
			paths, commands, missed = append(paths, missed[0].Path), append(commands, missed[0].Command), missed[1:]
		}
		commands = slices.Compact(commands)
		advice := model.Advice{
			Message: fmt.Sprintf("for_each: this run's loop lacks %s, because files() lists what exists before %s runs",
				model.ListPaths(paths), model.ListPaths(commands)),
			Suggestion: fmt.Sprintf("the next run includes it; to include it at once, write ${uniq(concat(files(%q, []), [%q]))}", first.Pattern, first.Path),
		}
		if len(commands) > 1 {
			advice.Suggestion = "the next run includes them; to include them at once, loop over the same items as those commands"
		}
		r.l.Report.Warnings = append(r.l.Report.Warnings, model.Problem{Pos: first.Pos, Advice: advice, Note: true, OnceKey: "missed " + first.Path})
	}
}

// createsForLoop reports whether the run has selected the loop, and creates the file that the loop lacks.
func (r *run) createsForLoop(m model.MissedOutput) bool {
	find := func(id string) int {
		return slices.IndexFunc(r.results, func(o model.Result) bool { return o.ID == id })
	}
	command := find(m.Command)
	isSelected := find(m.Item) >= 0 || m.Item == "" && r.Task == nil && r.Selection.SelectsAll()
	if command < 0 || !isSelected {
		return false
	}
	if r.Mode == mode.Plan { // a pattern such as dir/* also matches a path that will be a directory
		return r.results[command].Status.IsDue() && !strings.HasSuffix(m.Pattern, "*")
	}
	info, err := os.Stat(filepath.Join(m.Dir, m.Path))
	return r.results[command].Acted && err == nil && !info.IsDir()
}

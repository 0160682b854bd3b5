package publish

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// formatsWithHiddenOutput are the formats that have the output of a failed command even with `logoutput: false`.
var formatsWithHiddenOutput = []string{"html", "json", "jsonl", "junit"}

// noteHiddenOutput prints a note for each command in r whose output `logoutput: false` hides in the log, but which a
// report file gets. --quiet prints it too, because the output may have a secret. host is "" outside a run over ssh.
func (p *Publisher) noteHiddenOutput(host string, r *model.Report) {
	var paths []string
	for _, file := range p.Files {
		if slices.Contains(formatsWithHiddenOutput, file.Format) {
			paths = append(paths, file.Path)
		}
	}
	if paths == nil {
		return
	}
	resources := r.Resources
	if r.Undo != nil {
		resources = slices.Concat(resources, r.Undo.Resources)
	}
	for i := range resources {
		if o := &resources[i]; hasHiddenOutput(o) {
			note := newHiddenOutputNote(host, o, paths)
			p.Err.PrintText(render.WarningText(note, render.Options{Color: p.Err.Color, Columns: p.Err.Columns}))
		}
	}
}

// hasHiddenOutput reports whether o has output that the log omits. The output of a sensitive resource is already replaced.
func hasHiddenOutput(o *model.ResourceReport) bool {
	return o.Quiet && o.Output != "" && o.Output != "***"
}

func newHiddenOutputNote(host string, o *model.ResourceReport, paths []string) model.Problem {
	output := "the output"
	if host != "" {
		output += " from " + host
	}
	return model.Problem{Pos: o.Pos, ID: o.ID, Note: true, Advice: model.Advice{
		Message:    output + " that logoutput: false hides in the log is in " + model.ListPaths(paths),
		Suggestion: "write sensitive: true to hide it there too, or remove logoutput",
	}}
}

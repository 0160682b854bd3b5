package publish

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/render"
	"github.com/settle-cm/settle/model"
)

// noteHiddenOutput prints a note for each command in r whose output `logoutput: false` hides in the log, but which a
// report file gets. --quiet prints it too, because the output may have a secret. host is "" outside a run over ssh.
func (p *Publisher) noteHiddenOutput(host string, r *model.Report) {
	var paths []string
	for _, file := range p.Files {
		if format, _ := render.FindFormat(file.Format); format.HasHiddenOutput {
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
	last := len(paths) - 1
	files := paths[last] + " contains"
	if last > 0 {
		files = strings.Join(paths[:last], ", ") + " and " + paths[last] + " contain"
	}
	output := "this command's output"
	if host != "" {
		output += " from " + host
	}
	return model.Problem{Pos: o.Pos, ID: o.ID, Note: true, Advice: model.Advice{
		Message:    files + " " + output + ", although logoutput is false",
		Suggestion: "write sensitive: true to hide it there too, or remove logoutput",
	}}
}

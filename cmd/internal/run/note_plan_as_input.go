package run

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/git"
	"github.com/settle-cm/settle/model"
)

// notePlanAsInput adds a note if the file of --out is an input of selected commands. Saving the plan then changes their
// inputs, and applying it fails. Commands that need the same edit share a note. A plan over ssh needs no note, because the
// hosts do not get the file.
func (r *run) notePlanAsInput() {
	dir, name := filepath.Split(r.Out)
	file := filepath.Join(git.Resolve(dir+"."), name) // saving replaces a symlink with this name
	var suggestions []string
	readers := map[string][]string{} // ids, by suggestion
	for n := range r.l.Manifest.Resources {
		command := &r.l.Manifest.Resources[n]
		if suggestion := suggestWithoutPlan(command, file); suggestion != "" {
			if readers[suggestion] == nil {
				suggestions = append(suggestions, suggestion)
			}
			readers[suggestion] = append(readers[suggestion], command.ID())
		}
	}
	for _, suggestion := range suggestions {
		r.scope.Alert(r.Out+" is an input of "+model.ListPaths(readers[suggestion])+", so saving the plan can make it out of date", suggestion)
	}
}

// suggestWithoutPlan returns how to take the plan file out of the inputs of a command, or "" if it is no input. file is an
// absolute path without symlinks.
func suggestWithoutPlan(command *model.Resource, file string) string {
	const elsewhere = "save the plan elsewhere"
	if command.Off != nil {
		return ""
	}
	var matched []string // the paths under which the command reads the file
	for _, in := range listInputs(command) {
		below, err := filepath.Rel(git.Resolve(in.Base), file)
		path := filepath.Join(in.Base, below)
		if err == nil && filepath.IsLocal(below) && matchesBelow(in.Pattern, below) && in.IsSource(path) {
			if below == "." { // exclusions do not apply to a file that is named
				return elsewhere
			}
			matched = append(matched, formatExclusion(command, path))
		}
	}
	if matched == nil {
		return ""
	}
	slices.Sort(matched)
	return elsewhere + ", or add " + model.ListPaths(slices.Compact(matched)) + " to inputs"
}

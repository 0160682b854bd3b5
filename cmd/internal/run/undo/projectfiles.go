package undo

import (
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
)

// projectFiles contains sets of the resources affected by `type: file` properties, which pass a file to a script type.
type projectFiles struct {
	readers map[string]bool // resources with such a property
	lacking map[string]bool // resources whose file is missing, and their dependents
}

func findProjectFiles(whole *model.Manifest) projectFiles {
	files := projectFiles{readers: map[string]bool{}, lacking: map[string]bool{}}
	missing := map[string]bool{}
	for _, c := range argfiles.ListCopied(whole, func(name string) string { return name }) {
		if c.IsProjectFile {
			files.readers[c.ID] = true
			missing[c.ID] = missing[c.ID] || c.IsMissing()
		}
	}
	for _, id := range listDownstream(whole, func(id string) bool { return missing[id] }) {
		files.lacking[id] = true
	}
	return files
}

// isUndecidedByMissingFile reports whether a resource's plan must be ignored because a `type: file` file is missing. The
// script may then keep the deployed version, which looks like a reverted change. It is false if the resource was edited.
func (e *Edits) isUndecidedByMissingFile(id string) bool {
	return e.files.lacking[id] && !e.isEditedByUser(id)
}

// hasNewProjectFile reports whether the content of a resource's `type: file` file changed since the rolled-back run. The
// plan may not show that, because the script produces the diff.
func (e *Edits) hasNewProjectFile(id string) bool {
	return e.files.readers[id] && differ(e.before.ByID[id].Sources, e.now.ByID[id].Sources)
}

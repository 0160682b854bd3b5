package undo

import (
	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
)

// projectFiles has sets of resource ids, for the properties with type: file.
type projectFiles struct {
	readers map[string]bool // the resources that have such a file
	lacking map[string]bool // the resources whose file is missing, and all that depend on them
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

// isUndecidedByMissingFile reports whether the plan of a resource says nothing about the held change. A program
// may keep the deployed version when its file is missing, which looks like a reverted change. An edit still counts.
func (e *Edits) isUndecidedByMissingFile(id string) bool {
	return e.files.lacking[id] && !e.isChangedByManifest(id)
}

// hasNewProjectFile reports whether a resource's file has other content than in the undone run.
// The plan may not show that, because the program chooses the text of its change.
func (e *Edits) hasNewProjectFile(id string) bool {
	return e.files.readers[id] && differ(e.before.ByID[id].Sources, e.now.ByID[id].Sources)
}

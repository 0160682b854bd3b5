package undo

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/project/argfiles"
	"github.com/settle-cm/settle/model"
)

// findLackingFiles returns the ids of the resources with a `type: file` property whose file is missing, and of their dependents.
// Such a property passes a file to a script type.
func findLackingFiles(whole *model.Manifest) map[string]bool {
	missing, lacking := map[string]bool{}, map[string]bool{}
	for _, c := range argfiles.ListCopied(whole, func(name string) string { return name }) {
		if c.IsProjectFile && c.IsMissing() {
			missing[c.ID] = true
		}
	}
	for _, id := range listDownstream(whole, func(id string) bool { return missing[id] }) {
		lacking[id] = true
	}
	return lacking
}

// lacksProjectFile reports whether the file of a `type: file` property of resource n is missing.
func lacksProjectFile(whole *model.Manifest, n int) bool {
	return slices.ContainsFunc(listTrackedSources(whole, n), func(c argfiles.Copied) bool { return c.IsProjectFile && c.IsMissing() })
}

package run

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// noteMissingDirs returns a note for each planned command whose `cwd` does not exist, unless an earlier change may create
// it. An earlier command or package may create anything, also without a declared dependency.
func noteMissingDirs(m *model.Manifest, planned []model.Result) (notes []model.Problem) {
	var changed []string // the paths of the earlier changes
	var trees []string   // the changed paths that may bring subdirectories, such as a symlink or a copied tree
	for _, n := range m.Order {
		r := &m.Resources[n]
		if !planned[n].Status.IsDue() || r.Removal {
			continue
		}
		about := r.Spec.About()
		switch {
		case lacksDeclaredDir(about) && !mayCreate(about.Shown.Cwd, changed, trees):
			notes = append(notes, model.Problem{
				Pos: r.Pos, ID: r.ID(), Property: "cwd", Note: true,
				Message:    about.Shown.Surroundings.Cwd + " does not exist, and no earlier resource creates it",
				Suggestion: "correct the path, or create the directory first",
			})
		case !about.Independent:
			return notes
		}
		for _, claim := range r.Objects.Claims {
			if claim.Kind != model.ObjectPath || claim.Relation == model.ClaimNeeds {
				continue
			}
			changed = append(changed, claim.Name)
			if isPlainDir := r.IsDirectory() && len(about.Files.Sources) == 0; !isPlainDir {
				trees = append(trees, claim.Name)
			}
		}
	}
	return notes
}

// mayCreate reports whether dir contains one of the changed paths, or lies within one of the trees.
func mayCreate(dir string, changed, trees []string) bool {
	return slices.ContainsFunc(changed, func(path string) bool { return disk.IsWithin(path, dir) }) ||
		slices.ContainsFunc(trees, func(tree string) bool { return disk.IsWithin(dir, tree) })
}

func lacksDeclaredDir(about model.About) bool {
	if about.Shown.Surroundings.Cwd == "" || about.Shown.Cwd == "" {
		// Cwd is unknown while the command waits for a fact
		return false
	}
	_, err := os.Stat(about.Shown.Cwd)
	return os.IsNotExist(err)
}

package pkg

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// diffLimit is the maximum number of lines in a diff.
const diffLimit = 200

// listSteps returns one diff line per change.
func listSteps(changes []packages.Change) []string {
	steps := make([]string, len(changes))
	for i, c := range changes {
		steps[i] = c.String()
		if c.Old == "" && c.New == "" { // a hold or unhold line from holdChanges
			steps[i] = c.Name
		}
	}
	return steps
}

// abridge returns a short diff in which installed and upgraded dependencies are collapsed into one line. done lists the
// steps that another resource already performed for r.
func (r *resource) abridge(m Manager, done []string, changes []packages.Change) (brief model.Brief) {
	var listed []packages.Change
	var added, upgraded []string
	for _, c := range changes {
		brief.Alters = brief.Alters || c.Old != ""
		switch {
		case c.New == "" || r.names(m, c.Name):
			listed = append(listed, c)
		case c.Old == "":
			added = append(added, c.Name)
		case isUpgrade(m, c):
			upgraded = append(upgraded, c.Name)
		default:
			listed = append(listed, c)
		}
	}
	if len(added)+len(upgraded) > 1 {
		brief.Diff = diff(slices.Concat(done, listSteps(listed), []string{describeDependencies(added, upgraded)}))
	}
	return brief
}

// isUpgrade reports whether c replaces a fully installed version with a newer one.
func isUpgrade(m Manager, c packages.Change) bool {
	return c.Old != halfWay(c.New) && m.Compare(c.Old, c.New) < 0
}

// describeDependencies returns the diff line for a transaction's dependencies. The list of new packages may be shortened;
// upgraded packages are all named.
func describeDependencies(added, upgraded []string) string {
	switch {
	case len(upgraded) == 0:
		return "+ with " + model.ListPaths(added)
	case len(added) == 0:
		return "~ with upgrades of " + strings.Join(upgraded, ", ")
	}
	return "~ with " + model.ListPaths(added) + ", and upgrades of " + strings.Join(upgraded, ", ")
}

// listRemoved returns the packages that the changes remove.
func listRemoved(changes []packages.Change) (removed []model.Object) {
	for _, c := range changes {
		if c.Old != "" && c.New == "" {
			removed = append(removed, model.PackageObject(c.Name))
		}
	}
	return removed
}

// halfWay returns the Change.Old value that marks a half-installed package.
func halfWay(version string) string { return "(" + version + ", half-way)" }

// diff joins steps into lines, and truncates them after diffLimit with a count of the rest.
func diff(steps []string) string {
	if len(steps) > diffLimit {
		return fmt.Sprintf("%s\n… and %d more", strings.Join(steps[:diffLimit], "\n"), len(steps)-diffLimit)
	}
	return strings.Join(steps, "\n")
}

package pkg

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// diffLimit bounds the lines of a diff.
const diffLimit = 200

// listSteps returns a line for each change.
func listSteps(changes []packages.Change) []string {
	steps := make([]string, len(changes))
	for i, c := range changes {
		steps[i] = c.String()
		if c.Old == "" && c.New == "" { // of holdChanges
			steps[i] = c.Name
		}
	}
	return steps
}

// listRemoved returns the packages that some changes remove.
func listRemoved(changes []packages.Change) (removed []model.Object) {
	for _, c := range changes {
		if c.Old != "" && c.New == "" {
			removed = append(removed, model.PackageObject(c.Name))
		}
	}
	return removed
}

// halfWay returns the former version of a change that finishes an installation.
func halfWay(version string) string { return "(" + version + ", half-way)" }

// diff joins steps, a long list cut visibly.
func diff(steps []string) string {
	if len(steps) > diffLimit {
		return fmt.Sprintf("%s\n… and %d more", strings.Join(steps[:diffLimit], "\n"), len(steps)-diffLimit)
	}
	return strings.Join(steps, "\n")
}

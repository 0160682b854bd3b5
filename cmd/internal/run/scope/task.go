package scope

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// SelectsCovered reports whether the run has every resource that a health check covers. Only then can the check's failure
// roll the run back, because a part of a change may need the rest to work. With --only or tags, it is always false.
// covers is the result of model.Check.ListUndone, where nil stands for the whole manifest.
func (r *Run) SelectsCovered(covers []string) bool {
	if !r.IsTask {
		return r.Selection.SelectsAll()
	}
	selected := r.Project.Manifest.ListIDs()
	return !slices.ContainsFunc(r.Project.Whole.Resources, func(resource model.Resource) bool {
		isNeeded := slices.Contains(covers, resource.ID()) && !resource.IsDisabled()
		if covers == nil {
			isNeeded = resource.Off == ""
		}
		return isNeeded && !selected[resource.ID()] && !resource.Footprint.IsGroup
	})
}

// MayAffectChecks reports whether a selected resource may change what a health check tests, or after the last pass, has
// acted. A command with `undo: skip` or `unchanged: true` does not count, because it states that there is nothing to roll back.
func (r *Run) MayAffectChecks() bool {
	for n := range r.Project.Manifest.Resources {
		resource := &r.Project.Manifest.Resources[n]
		if resource.Footprint.SkipsUndo || resource.Footprint.IsGroup || resource.Spec.About().Check {
			continue
		}
		if r.Walked.Results == nil || r.Walked.Results[n].Acted {
			return true
		}
	}
	return false
}

package scope

import (
	"os"
	"slices"

	"github.com/settle-cm/settle/model"
)

// MarkKnown sets IsKnown on each resource of a role, unless the resource and all role instances that declare it are new on
// this machine. Reports fold only unmarked resources, so a drift correction or a file that a role update adds keeps its row.
func (r *Run) MarkKnown(resources []model.Resource) {
	ofRoles := listOfRoles(resources)
	if whole := r.FindWhole(); whole != r.scanned {
		r.scanned = whole
		r.findExistingInstances(slices.Concat(listOfRoles(whole.Resources), ofRoles))
	} else if ofRoles != nil {
		r.findExistingInstances(ofRoles)
	}
	for _, resource := range ofRoles {
		resource.Origin.IsKnown = r.IsKnown(resource.ID()) || slices.ContainsFunc(resource.Origin.Instances, func(id string) bool { return r.exists[id] })
	}
}

func listOfRoles(resources []model.Resource) (list []*model.Resource) {
	for i := range resources {
		if resources[i].Origin.Role != nil {
			list = append(list, &resources[i])
		}
	}
	return list
}

// findExistingInstances adds the role instances of resources to r.exists. An instance exists if it has an ownership record,
// if one of its own files is on the machine, or if the last stored report shows it as applied. Each instance is tested once,
// because a later pass would find the files that this run has created.
func (r *Run) findExistingInstances(resources []*model.Resource) {
	if r.exists == nil {
		r.exists = map[string]bool{}
	}
	open := map[string]bool{} // the instances that are tested now, and that nothing has shown to exist yet
	for _, resource := range resources {
		if _, isTested := r.exists[resource.Origin.Role.ID]; !isTested {
			r.exists[resource.Origin.Role.ID] = false
			open[resource.Origin.Role.ID] = true
		}
	}
	confirm := func(ids ...string) {
		for _, id := range ids {
			if open[id] {
				r.exists[id] = true
				delete(open, id)
			}
		}
	}
	for _, c := range r.Memory.Creations {
		confirm(c.Instances...)
	}
	for _, resource := range resources {
		if open[resource.Origin.Role.ID] && !r.isShared(resource) && isFilePresent(resource) {
			confirm(resource.Origin.Role.ID)
		}
	}
	if len(open) > 0 {
		confirm(r.listLastApplied()...)
	}
}

// isShared reports whether a second role instance declares the resource too.
func (r *Run) isShared(resource *model.Resource) bool {
	return slices.ContainsFunc(resource.Origin.Instances, func(id string) bool {
		_, isRole := r.exists[id]
		return isRole && id != resource.Origin.Role.ID
	})
}

// isFilePresent reports whether the resource declares the content of a file or symlink that exists. Directories do not
// count, because a new server has many that roles declare.
func isFilePresent(resource *model.Resource) bool {
	if resource.Type != "file" || resource.IsAbsent() {
		return false
	}
	return slices.ContainsFunc(resource.Objects.Claims, func(c model.Claim) bool {
		if c.Part != model.PartContent {
			return false
		}
		info, err := os.Lstat(c.Name)
		return err == nil && !info.IsDir()
	})
}

// listLastApplied returns the instances that have a successful resource in the last stored report. Only this finds an
// instance that has no file and no ownership record, such as a role of commands.
func (r *Run) listLastApplied() (ids []string) {
	if r.State().Dir == "" {
		return nil
	}
	report := r.State().ReadLastReport()
	if report == nil {
		return nil
	}
	for i := range report.Resources {
		o := &report.Resources[i]
		if o.Status == model.Changed || o.Status == model.Stable && !o.Has(model.CauseOff) {
			ids = append(ids, o.Instances...)
		}
	}
	return ids
}

package run

import (
	"slices"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources"
)

// addFirewalls returns the types of a manifest, and those of the firewalls on this machine that it does not use.
func addFirewalls(src manifests.Source, types []model.Type) []model.Type {
	src.Bytes = nil // of a large manifest, nothing is needed
	for _, name := range resources.ListFirewalls() {
		if !slices.ContainsFunc(types, func(t model.Type) bool { return t.Name == name }) {
			types, _ = manifests.ReadTypes(src, types, name) // an invalid folder says nothing
		}
	}
	return types
}

// addRecordedTypes returns the types of a manifest, and those that it no longer uses but that have
// created an object. The objects of a folder that is gone or invalid stay; invalid has the first problem of each.
func addRecordedTypes(src manifests.Source, types []model.Type, creations []*model.Creation) (all []model.Type, invalid map[string]string) {
	tried, invalid := map[string]bool{}, map[string]string{}
	for _, t := range types {
		tried[t.Name] = true
	}
	for _, c := range creations {
		ref, _ := model.ParseRef(c.ID)
		if tried[ref.Type] {
			continue
		}
		tried[ref.Type] = true
		var problems model.Problems
		types, problems = manifests.ReadTypes(src, types, ref.Type)
		if len(problems) > 0 {
			invalid[ref.Type] = problems[0].Pos.String() + ": " + problems[0].Advice.String()
		}
	}
	return types, invalid
}

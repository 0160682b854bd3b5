package run

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/project/typetable"
	"github.com/settle-cm/settle/model"
)

// reportFaultyCopies marks an instance as unmet if its role is a copy from the catalogue that has a known fault. It
// marks only the first selected instance of a role, because one update repairs them all.
func (r *run) reportFaultyCopies() {
	findFault := r.l.Shipped().FindFault
	if r.scope.Rules.SkipsFaultyCopies || findFault == nil {
		return
	}
	seen := map[string]bool{}
	for _, in := range r.l.Whole.Instances {
		affects, effect := findFault(in.Type)
		if affects == nil || seen[in.Type] || !r.selectsInstance(in.Ref.String()) {
			continue
		}
		seen[in.Type] = true
		version := typetable.ReadCatalogueVersion(filepath.Dir(in.Dir), in.Type)
		if affects(version) {
			const text = "this copy of the role %s is from settle %s, and %s; run settle type update %[1]s in the project"
			r.scope.AddUnmet(in.Ref.String(), in.Pos, fmt.Sprintf(text, in.Type, version, effect))
		}
	}
}

// selectsInstance reports whether the run has an enabled resource of the instance.
func (r *run) selectsInstance(id string) bool {
	return slices.ContainsFunc(r.l.Manifest.Resources, func(resource model.Resource) bool {
		return resource.Off == nil && slices.Contains(resource.Origin.Instances, id)
	})
}

package project

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// IsNamed reports whether refs contains the id or alias of r. Each reference must have the form type#name.
func IsNamed(r *model.Resource, refs []string) bool {
	return slices.Contains(refs, r.ID()) || r.Alias != "" && slices.Contains(refs, r.AliasID())
}

// dropRefreshed removes the warning that nothing refreshes a `refreshonly` resource, if --refresh names that resource. With
// --strict, the warning would reject the very run that refreshes it.
func dropRefreshed(warnings model.Problems, m *model.Manifest, refs []string) model.Problems {
	if len(refs) == 0 {
		return warnings
	}
	s, _ := model.Selection{Only: refs}.AddTypes([]*model.Manifest{m}) // resolveRefreshes rejects ambiguous names
	refreshed := map[string]bool{}
	for i := range m.Resources {
		if r := &m.Resources[i]; IsNamed(r, s.Only) {
			refreshed[r.ID()] = true
		}
	}
	return slices.DeleteFunc(warnings, func(w model.Problem) bool { return w.Property == "refreshonly" && refreshed[w.ID] })
}

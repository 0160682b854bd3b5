package prune

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// CommandType is the type of resources that run a command.
const CommandType = "exec"

// IsCommandOrService reports whether r is an enabled command or service. Such a resource may read any file in the same directory as
// the files it depends on.
func IsCommandOrService(r *model.Resource) bool {
	return r.Off == nil && (r.Type == CommandType || OwnsKind(r, model.ObjectUnit))
}

// OwnsKind reports whether r owns or provides an object of the given kind.
func OwnsKind(r *model.Resource, kind string) bool {
	return slices.ContainsFunc(r.Objects.Claims, func(c model.Claim) bool {
		return c.Kind == kind && c.Relation != model.ClaimNeeds
	})
}

// listDependents maps each resource id to the commands and services that require it.
func listDependents(m *model.Manifest) map[string][]string {
	dependents := map[string][]string{}
	for i := range m.Resources {
		r := &m.Resources[i]
		if len(r.Upstream) == 0 || !IsCommandOrService(r) {
			continue
		}
		id := r.ID()
		for _, e := range r.Upstream {
			if on := &m.Resources[e.On]; !e.Refresh && e.By != model.ByType && len(on.Objects.Claims) > 0 {
				dependents[on.ID()] = append(dependents[on.ID()], id)
			}
		}
	}
	return dependents
}

// listRestarts maps each resource id to the subscribers that list it in `restart_on`.
func listRestarts(m *model.Manifest) map[string][]string {
	restarts := map[string][]string{}
	for i := range m.Resources {
		for id, isNamed := range m.Resources[i].Restarts {
			if isNamed {
				restarts[id] = append(restarts[id], m.Resources[i].ID())
			}
		}
	}
	return restarts
}

// FindOwnPath returns the first path that a resource owns, or "".
func FindOwnPath(r *model.Resource) string {
	for i := range r.Objects.Claims {
		if c := &r.Objects.Claims[i]; c.Kind == model.ObjectPath && c.IsExclusive() {
			return c.Name
		}
	}
	return ""
}

// HasObjects reports whether any resource in m claims an object.
func HasObjects(m *model.Manifest) bool {
	return slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return len(r.Objects.Claims) > 0 })
}

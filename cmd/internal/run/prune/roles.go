package prune

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// CommandType is the type of resources that run a command.
const CommandType = "exec"

// IsReader reports whether a resource is a command or a service. Such a resource may read whatever
// lies beside the files on which it depends.
func IsReader(r *model.Resource) bool {
	return r.Off == "" && (r.Type == CommandType || OwnsKind(r, model.ObjectUnit))
}

// OwnsKind reports whether a resource owns or provides an object of a kind.
func OwnsKind(r *model.Resource, kind string) bool {
	return slices.ContainsFunc(r.Objects, func(c model.Claim) bool { return c.Kind == kind && c.Role != model.RoleNeeds })
}

// listDependents returns the ids of the readers that require each resource.
func listDependents(m *model.Manifest) map[string][]string {
	dependents := map[string][]string{}
	for i := range m.Resources {
		r := &m.Resources[i]
		if len(r.Upstream) == 0 || !IsReader(r) {
			continue
		}
		id := r.ID()
		for _, e := range r.Upstream {
			if on := &m.Resources[e.On]; !e.Refresh && e.By != model.ByType && len(on.Objects) > 0 {
				dependents[on.ID()] = append(dependents[on.ID()], id)
			}
		}
	}
	return dependents
}

// listRestarts returns the ids of the subscribers that name each resource in restart_on.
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
	for i := range r.Objects {
		if c := &r.Objects[i]; c.Kind == model.ObjectPath && c.IsExclusive() {
			return c.Name
		}
	}
	return ""
}

// HasObjects reports whether a resource of a manifest claims an object.
func HasObjects(m *model.Manifest) bool {
	return slices.ContainsFunc(m.Resources, func(r model.Resource) bool { return len(r.Objects) > 0 })
}

package pkg

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/packages"
)

// This file has the dnf-only features: package groups, and repositories enabled for one resource.

var (
	groupName    = model.Pattern(`^@[A-Za-z0-9][A-Za-z0-9._+-]*$`)
	repositoryID = model.Pattern(`^[A-Za-z0-9][A-Za-z0-9._:-]*$`)
)

// checkGroup validates a group name, which begins with @.
func checkGroup(b *model.Body, pos model.Pos, property, name string) bool {
	switch {
	case strings.Contains(name, ":"):
		b.RefuseAt(pos, property, fmt.Sprintf("%q is a module stream", name), "enable it with an exec, and name its packages")
	case !groupName().MatchString(name):
		b.RefuseAt(pos, property, fmt.Sprintf("%q is not the id of a group", name), "write the id that dnf group list shows (dnf 4: with --ids), such as @development")
	default:
		return true
	}
	return false
}

// decodeForDnf decodes `repositories`, and rejects properties that are invalid for a group.
func (r *resource) decodeForDnf(b *model.Body) {
	for _, v := range b.Each("repositories") {
		if !repositoryID().MatchString(v.Text) {
			b.RefuseAt(v.Pos, "repositories", fmt.Sprintf("%q is not the id of a repository", v.Text), "write a list of the ids that dnf repolist --all shows")
		}
		r.repositories = append(r.repositories, v.Text)
	}
	slices.Sort(r.repositories)
	hasVersion := func(t target) bool { return t.isGroup() && t.version+t.suite != "" }
	switch {
	case r.provider == "apt" && len(r.repositories) > 0:
		b.Refuse("repositories", "apt cannot enable a repository for one resource", "write the package as NAME/SUITE")
	case !r.hasGroup():
	case r.provider == "apt":
		b.Refuse("provider", "apt has no groups", "name packages")
	case r.ensure == "latest" || slices.ContainsFunc(r.targets, hasVersion):
		b.Refuse("ensure", "a group has no version", "write present or absent")
	case r.hold != nil:
		b.Refuse("hold", "a group cannot be held", "hold its packages in another resource")
	}
}

func (t target) isGroup() bool { return packages.IsGroup(t.name) }

func (r *resource) hasGroup() bool { return slices.ContainsFunc(r.targets, target.isGroup) }

// removesGroups reports whether the resource removes only groups. dnf then removes only the member packages that nothing
// else needs.
func (r *resource) removesGroups() bool {
	return r.removes() && !slices.ContainsFunc(r.targets, func(t target) bool { return !t.isGroup() })
}

// noteName turns on the query for installed groups if name is a group. Runs without groups skip that query.
func (m *machine) noteName(name string) {
	if !packages.IsGroup(name) {
		return
	}
	for _, d := range m.databases {
		d.wantsGroups.Store(true)
	}
}

// enable returns a variant of d with the given repositories enabled.
func (d *database) enable(ids []string) *database {
	if len(ids) == 0 {
		return d
	}
	wider, _ := d.wider.LoadOrStore(strings.Join(ids, " "), &database{manager: d.manager.Enable(ids), common: d.common})
	return wider.(*database) //nolint:forcetypeassert // the map holds nothing else
}

// origin returns the package manager's name followed by the resource's `repositories`. It is stored so that a rollback can
// reinstall a removed package.
func (r *resource) origin(m Manager) string {
	return strings.Join(append([]string{m.Name}, r.repositories...), " ")
}

// parseOrigin parses the result of origin.
func parseOrigin(origin string) (provider string, repositories []string) {
	provider, rest, _ := strings.Cut(origin, " ")
	return provider, strings.Fields(rest)
}

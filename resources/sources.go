package resources

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// declaredSources are the paths that the resources of a manifest write among the sources of packages.
// The loader decodes one resource after the other, and a run only reads them.
type declaredSources struct{ paths []string }

// watch returns a type that notes such paths while it decodes.
func (d *declaredSources) watch(t model.Type) model.Type {
	decode := t.Decode
	t.Decode = func(b *model.Body) model.Spec {
		spec := decode(b)
		if b.Off {
			return spec
		}
		for _, c := range b.Objects {
			if c.Kind == model.ObjectPath && c.Role == model.RoleOwns && model.Overlap(c.Part, model.PartContent) {
				d.add(c.Name)
			}
		}
		for _, made := range b.Makes {
			d.add(made)
		}
		if b.Occupied.Fills {
			d.add(b.Occupied.Path)
		}
		return spec
	}
	return t
}

func (d *declaredSources) add(name string) {
	if strings.HasPrefix(name, "/etc/apt/") || strings.Contains(name, "repos.") {
		d.paths = append(d.paths, name)
	}
}

// has reports whether the manifest writes a file, or fills its directory.
func (d *declaredSources) has(file string) bool {
	return slices.Contains(d.paths, file) || slices.Contains(d.paths, path.Dir(file))
}

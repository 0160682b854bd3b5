package decode

import (
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// notePlaces adds the paths that the current resource changes to Entries.Places. It evaluates nothing, so it does not
// affect loading.
func (d *decoder) notePlaces(v *schema.Vocabulary, properties *yaml.Node, r *resource, spec model.Spec) {
	_, waits := spec.(*model.Waiting)
	switch p := v.For(model.ForName); {
	case waits && p != nil && p.Path:
		d.noteAwaitedPlace(p.Name, properties, r)
	case v.Name == model.FactType && d.body.Has("generate"):
		d.noteAwaitedPlace("file", properties, r)
	case waits:
	case v.Name != "exec":
		d.notePaths("path", "")
		d.notePaths("extract_parent", "")
	case d.body.Values["cwd"].Default: // the type may ignore a `cwd` that comes from `defaults`
		d.notePaths("creates", "")
	default:
		d.notePaths("creates", fillText(d.body.Values["cwd"]))
	}
}

// notePaths adds the paths in a property to Entries.Places. Relative paths are joined to base, which may be "".
func (d *decoder) notePaths(property, base string) {
	for _, item := range d.body.Values[property].Each() {
		path := fillText(item)
		if path == "" {
			continue
		}
		if !filepath.IsAbs(path) {
			path = filepath.Join(base, path)
		}
		d.out.Places = append(d.out.Places, entry.Place{Path: path})
	}
}

// noteAwaitedPlace records a path that may depend on an unread fact. If it does, only the prefix before the first
// expression is recorded.
func (d *decoder) noteAwaitedPlace(property string, properties *yaml.Node, r *resource) {
	n := parse.Lookup(properties, property)
	if n == nil {
		return
	}
	if !r.wrong[property] && d.body.Text(property) != "" {
		d.notePaths(property, "")
		return
	}
	known := n.Value
	if at := strings.IndexAny(known, "${"); at >= 0 {
		known = known[:at]
	}
	d.out.Places = append(d.out.Places, entry.Place{Path: known, IsBeginning: known != n.Value})
}

func fillText(v model.Value) string {
	if v.Placeholders.Each() != nil {
		return v.Placeholders.Filled
	}
	return v.Text
}

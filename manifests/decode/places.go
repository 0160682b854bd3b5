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

// notePlaces notes where the resource in the body acts. It evaluates nothing, so the load is the same without it.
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
	case d.body.Values["cwd"].Default: // the type may ignore it
		d.notePaths("creates", "")
	default:
		d.notePaths("creates", fillText(d.body.Values["cwd"]))
	}
}

// notePaths notes the paths in a property. Relative ones start at base, which may be "".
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

// noteAwaitedPlace notes a path that may need a fact. It then takes the text before the first expression.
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

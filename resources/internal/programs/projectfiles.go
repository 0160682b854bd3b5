package programs

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// This file handles the properties with type: file. Values and all records have such a path as
// written. Only a call of the program gets the absolute path, which depends on the checkout.

// decodeFiles refuses a path that only a shell would expand, and orders the resource after those that create its files.
func (r *resource) decodeFiles(b *model.Body) {
	for _, property := range slices.Sorted(maps.Keys(r.ProjectFiles)) {
		if b.CheckExpanded(property, b.Values[property]) {
			b.ReadPath(r.ProjectFiles[property])
		}
	}
}

// addFiles lists the files as sources. They are then sent over ssh, and saved plans and holds cover their content.
func (r *resource) addFiles(about *model.About) {
	if len(r.ProjectFiles) == 0 {
		return
	}
	about.ProjectFiles = map[string]string{}
	for property, path := range r.ProjectFiles {
		written, _ := r.Values.At(property)
		about.ProjectFiles[path] = toText(written)
	}
	about.Sources = slices.Sorted(maps.Keys(about.ProjectFiles))
	about.Inputs = append(about.Inputs, about.Sources...)
}

// resolveFiles returns the values with the absolute path of each file. A removal and an undo
// get "" instead: they may run without the project, and the file no longer has its former content.
func (r *resource) resolveFiles() value.Map {
	values := slices.Clone(r.Values)
	for i, e := range values {
		if findProperty(r.Properties, e.Key).IsFile {
			values[i].Value = r.ProjectFiles[e.Key]
		}
	}
	return values
}

// listWrittenPaths returns the variables that give the program each path as written, for its messages.
func (r *resource) listWrittenPaths() (env []string) {
	for _, e := range r.Values {
		if findProperty(r.Properties, e.Key).IsFile {
			env = append(env, "SETTLE_WRITTEN_"+e.Key+"="+toText(e.Value))
		}
	}
	return env
}

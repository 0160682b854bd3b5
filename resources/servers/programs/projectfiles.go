package programs

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// This file handles properties with `type: file`. Values and stored records keep the path as written in the manifest. Only
// the script gets the absolute path, which depends on the checkout.

// decodeFiles rejects paths that need shell expansion, and orders the resource after the resources that create its files.
func (r *resource) decodeFiles(b *model.Body) {
	for _, property := range slices.Sorted(maps.Keys(r.ProjectFiles)) {
		if b.CheckExpanded(property, b.Values[property]) {
			b.ReadPath(r.ProjectFiles[property])
		}
	}
}

// addFiles registers the resource's project files as sources, so that they are sent over ssh, and saved plans and undo
// holds cover their content.
func (r *resource) addFiles(about *model.About) {
	if len(r.ProjectFiles) == 0 {
		return
	}
	about.Files.ProjectFiles = map[string]string{}
	for property, path := range r.ProjectFiles {
		written, _ := r.Values.At(property)
		about.Files.ProjectFiles[path] = toText(written)
	}
	about.Files.Sources = slices.Sorted(maps.Keys(about.Files.ProjectFiles))
	about.Files.Inputs = append(about.Files.Inputs, about.Files.Sources...)
}

// resolveFiles returns the property values with absolute paths for project files. Removals and undos get "" instead: they
// may run without the project, and the file may have changed.
func (r *resource) resolveFiles() value.Map {
	values := slices.Clone(r.Values)
	for i, e := range values {
		if findProperty(r.Properties, e.Key).IsFile {
			values[i].Value = r.ProjectFiles[e.Key]
		}
	}
	return values
}

// listWrittenPaths returns SETTLE_WRITTEN_* variables with each path as written in the manifest, for the script's messages.
func (r *resource) listWrittenPaths() (env []string) {
	for _, e := range r.Values {
		if findProperty(r.Properties, e.Key).IsFile {
			env = append(env, "SETTLE_WRITTEN_"+e.Key+"="+toText(e.Value))
		}
	}
	return env
}

package lower

import (
	"path/filepath"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/model/program"
)

// This file resolves properties with `type: file`. Their values stay as written, so that digests and saved plans do not
// depend on the location of the checkout.

// addProjectFile passes the script the file that a `type: file` property names, unless the instance has `ensure: absent`.
func (in *instance) addProjectFile(made *program.Instance, v folders.Variable, written any) {
	if v.IsFile && show(written) != "" && !in.isAbsent {
		made.ProjectFiles = entry.Put(made.ProjectFiles, v.Name, in.locateFile(v.Name, show(written)))
	}
}

// locateFile returns the absolute path for a `type: file` value. A relative path starts at the directory of the manifest
// file that declares the outermost instance.
func (in *instance) locateFile(property, written string) string {
	if filepath.IsAbs(written) {
		return filepath.Clean(written)
	}
	declaration := in.use
	if g, isGiven := in.given[property]; isGiven { // an instance can have declarations in several files
		declaration = g.by
	}
	for declaration.in != nil {
		declaration = declaration.in.use
	}
	return filepath.Join(declaration.Base.Dir, written)
}

// redirectSource points a resource's `source` at the project file if it equals one of the instance's `type: file` values.
// Otherwise `source` would be relative to the type's folder.
func (l *lowering) redirectSource(c *decode.Declaration, in *instance) {
	source := c.Get("source")
	if source == nil || source.Text == "" || filepath.IsAbs(source.Text) {
		return
	}
	for _, v := range in.folder.Variables {
		if !v.IsFile {
			continue
		}
		if written, _ := in.scope.Peek(v.Name); show(written) == source.Text {
			source.Text, _ = filepath.Rel(c.Base.Dir, in.locateFile(v.Name, source.Text)) // both are absolute
			return
		}
	}
}

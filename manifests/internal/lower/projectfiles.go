package lower

import (
	"path/filepath"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
	"github.com/settle-cm/settle/model/program"
)

// This file resolves the properties with type: file. Their values stay as written, so that
// digests and saved plans do not depend on the location of the checkout.

// addProjectFile gives the program the file that a property names. An absent object needs no file.
func (in *instance) addProjectFile(made *program.Instance, v folders.Variable, written any) {
	if v.IsFile && show(written) != "" && !in.isAbsent {
		made.ProjectFiles = entry.Put(made.ProjectFiles, v.Name, in.locateFile(v.Name, show(written)))
	}
}

// locateFile returns the absolute path for the value of a property with type: file. A relative
// path starts at the directory of the manifest file that declares the outermost instance.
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

// redirectSource makes a source that repeats a property with type: file lead to that file.
// The source would otherwise start at the folder of the type.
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

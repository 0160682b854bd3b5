package eval

import (
	"maps"
	"path/filepath"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// lookupDir returns ${self.dir}, and registers the directory, so that digests count it relative to the manifest.
func (e *Env) lookupDir(f Frame, found *Found) string {
	found.usesSelfDir = true
	root, dir := e.lookedUp.dir, f.Dir
	relative, err := filepath.Rel(root, dir)
	if err != nil || isShipped(dir) {
		return f.Dir
	}
	if filepath.IsLocal(relative) {
		dir, relative = root, "."
	}
	if known := e.valueHash.SelfDirs; known[dir] == "" {
		e.valueHash.SelfDirs = entry.Put(maps.Clone(known), dir, relative) // earlier resources keep their map
	}
	return f.Dir
}

// ListSelfDirs returns nil unless the resource uses ${self.dir} or belongs to a role. A resource in a role may get the
// directory through any property of the instance. The result is for model.Origin.SelfDirs.
func (e *Env) ListSelfDirs(s *Scope, found Found) model.SelfDirs {
	if !found.usesSelfDir && !s.IsClosed() {
		return nil
	}
	return e.valueHash.SelfDirs
}

package file

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model/disk"
)

// A link can give one entry two paths, and each of them may be declared. Both
// resources would then change the entry in every run. The one that declares the path
// without links wins; the other one fails.
//
// Hard links need no such check: the first change of one of them makes it a file of its
// own, except with write: in_place. A directory that is mounted at two paths is not
// recognised: that would take the device and inode of each declared directory, in every run.

// findRival returns another resource that declares the entry of a comparison under
// another path, or nil.
func (f *file) findRival(c *comparison) *file {
	path := c.path
	if c.have.Path != "" {
		path = c.have.Path
	}
	switch other := f.w.declaredAt(path); {
	case other != nil && other.ref != f.ref && other.changesNothing():
		return nil
	case other != nil && other.ref != f.ref:
		return other
	case other != nil || path == c.path && !f.recurse:
		return nil
	}
	if other := f.w.declaredThroughLinks(path, f); other.ref != f.ref {
		return other
	}
	return nil
}

// checkEdited returns an error for the content of a file of which another resource owns a piece.
// The loader cannot refuse that for a file in a tree, or behind a link that is not declared.
func (f *file) checkEdited(c *comparison) error {
	if f.w.EditedBy == nil || !c.hasContent() || c.keepsContent || !f.recurse && c.have.Path == "" {
		return nil
	}
	if by := f.w.EditedBy(cmp.Or(c.have.Path, c.path)); by != "" {
		return fmt.Errorf("write %s: %s edits it: declare either the whole content or parts of it", c.path, by)
	}
	return nil
}

// leaveAttributes shares an entry of a tree with a resource that has only attributes for
// it, and reports whether there is one. The tree copies the content, and does not compare
// the attributes that the other one declares.
func (f *file) leaveAttributes(c *comparison) bool {
	if !f.recurse || c.path == f.path {
		return false
	}
	other := cmp.Or(f.w.declaredAt(c.path), f.findRival(c))
	if other == nil || !other.hasOnlyAttributes() {
		return false
	}
	if other.owner != "" {
		c.owner = ""
	}
	if other.group != "" {
		c.group = ""
	}
	c.sensitive = c.sensitive || other.sensitive
	c.keepsContent = c.keepsContent || other.onlyCreate
	switch { // a new entry must not be open to more users until the other resource runs
	case other.symbolic != nil && c.kind != disk.Link:
		c.mode, c.defaultMode = nil, new(f.firstSharedMode(c, other))
	case other.mode != nil && c.kind == disk.Directory:
		c.mode, c.defaultMode = nil, new(*other.mode&0o777|0o700)
	case other.mode != nil && c.kind == disk.Regular:
		c.mode, c.defaultMode = nil, new(*other.mode&0o777)
	case other.sensitive && c.kind == disk.Regular:
		c.defaultMode = new(c.bits & 0o700)
	}
	if other.hasMode() {
		c.symbolic = nil
	}
	return true
}

// firstSharedMode returns the mode of a new entry of a tree, to which another resource gives a symbolic mode.
func (f *file) firstSharedMode(c *comparison, other *file) uint32 {
	mode := *cmp.Or(c.mode, new(f.firstMode(c)))
	if c.symbolic != nil {
		mode = c.symbolic.apply(mode, c.kind)
	}
	if c.kind == disk.Directory {
		return other.symbolic.apply(mode, c.kind) | 0o700
	}
	if other.sensitive {
		mode &= 0o700
	}
	return other.symbolic.apply(mode, c.kind) & 0o777
}

// changesNothing reports whether a resource only wants a file to be there.
func (f *file) changesNothing() bool {
	return f.hasOnlyAttributes() && !f.hasMode() && f.owner == "" && f.group == "" && f.setype == ""
}

// declaredThroughLinks returns the resource whose declared path leads to a path over
// a link. Without one it is f from now on, unless f declares a tree.
func (w *world) declaredThroughLinks(path string, f *file) *file {
	w.indexLinked.Do(w.indexThroughLinks)
	if f.recurse {
		if other, ok := w.linked.Load(path); ok {
			return other.(*file)
		}
		return f
	}
	other, _ := w.linked.LoadOrStore(path, f)
	return other.(*file)
}

// indexThroughLinks finds the declared paths that have a link on their way. They are
// found before the first resource needs them, so that the answer does not depend on
// which of two resources runs first.
func (w *world) indexThroughLinks() {
	var all []*file
	w.paths.Range(func(_, f any) bool {
		all = append(all, f.(*file))
		return true
	})
	slices.SortFunc(all, func(a, b *file) int { return strings.Compare(a.path, b.path) })
	dirs := map[string]string{}
	for _, f := range all {
		dir := filepath.Dir(f.path)
		real, known := dirs[dir]
		if !known {
			real, _ = filepath.EvalSymlinks(dir) // "" for a directory that does not exist yet
			dirs[dir] = real
		}
		if real != "" && real != dir {
			w.linked.LoadOrStore(filepath.Join(real, filepath.Base(f.path)), f)
		}
	}
}

// rivalError is the failure of a resource whose entry another one declares.
type rivalError struct {
	path  string // as the resource declares it
	rival *file
}

func (e *rivalError) Error() string {
	return fmt.Sprintf("change %s: it is %s, which %s at %s:%d writes: declare it in one place", e.path, e.rival.path, e.rival.ref, e.rival.pos.File, e.rival.pos.Line)
}

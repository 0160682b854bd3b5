package file

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// withTreeMode decodes `recurse_mode`, and wraps spec if it is set. The mode is applied after `recurse_owner`, because
// chown clears setuid.
func (f *file) withTreeMode(b *model.Body, spec model.Spec) model.Spec {
	const property = "recurse_mode"
	fits := f.kind == disk.Directory && b.Has("mode")
	switch {
	case !b.Bool(property) || f.path == "" || !fits && !isOwn(b, property):
	case f.kind != disk.Directory:
		b.Refuse(property, "recurse_mode is for directories", "set ensure: directory")
	case !fits:
		b.Refuse(property, "there is no mode to give", `set mode, such as "u=rwX,g=rX,o="`)
	case slices.Contains(systemTrees, f.path):
		b.Refuse(property, "refusing to change the mode of all of "+f.path+": it holds files of the system", "name the directory of your application")
	case f.path == "/etc/ssh":
		b.Refuse(property, "refusing to change the mode of all of /etc/ssh: sshd takes no login once others can read its host keys", "declare the files one by one, or name /etc/ssh/sshd_config.d")
	default:
		f.setsTreeMode = true
		return &treeAttribute{Spec: spec, dir: f, name: propMode}
	}
	return spec
}

// modeBelow returns the mode that `recurse_mode` gives an undeclared file or directory. A file never gains setuid or
// setgid, because anyone with write access to the tree could have planted it.
func (f *file) modeBelow(have uint32, kind disk.Kind) uint32 {
	var want uint32
	if f.symbolic != nil {
		want = f.symbolic.apply(have, kind)
	} else {
		want = *f.mode
	}
	switch {
	case kind != disk.Directory:
		return want &^ (setID &^ have)
	case f.symbolic == nil:
		return enterable(want)
	}
	return want
}

// isModeDeclared reports whether another resource sets the mode of path, through a symlinked path or a recursive copy into
// a parent directory. Both resources would otherwise change the mode in every run.
func (f *file) isModeDeclared(path, resolved string) bool {
	w := f.w
	w.indexModes.Do(w.findModes)
	if w.modes[resolved] {
		return true
	}
	for dir := filepath.Dir(f.path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if tree := w.declaredAt(dir); tree != nil && tree.recurse && tree.hasMode() && tree.copies(path) {
			return true
		}
	}
	return false
}

// findModes fills w.modes with the symlink-resolved paths that have a declared `mode`.
func (w *world) findModes() {
	w.modes = map[string]bool{}
	for _, value := range w.paths.Range {
		if f := value.(*file); f.hasMode() {
			w.modes[w.Disk.Real(f.path)] = true
		}
	}
}

// exposes reports whether `recurse_mode` would make a private file world-readable.
func (f *file) exposes(s disk.Stray) bool {
	return s.Kind == disk.Regular && s.Mode&0o004 == 0 && f.modeBelow(s.Mode, s.Kind)&0o004 != 0
}

// isTracked reports whether `recurse_mode` would flip a file's execute bit in a managed git checkout, which git treats as a
// local change.
func (t *treeAttribute) isTracked(s disk.Stray) bool {
	const executable = 0o100
	return s.Kind == disk.Regular && (s.Mode^t.dir.modeBelow(s.Mode, s.Kind))&executable != 0 && t.isInCheckout(s.Path)
}

// skipsMode reports whether `recurse_mode` skips a directory. It skips .git because even read-only git commands replace
// files there. It skips .ssh because a wider mode would expose private keys, and make sshd ignore authorized_keys.
func (t *treeAttribute) skipsMode(dir string) bool {
	other := t.dir.w.declaredAt(dir)
	return other != nil && other.setsTreeMode || filepath.Base(dir) == ".ssh" || filepath.Base(dir) == ".git" && t.isInCheckout(dir)
}

func (t *treeAttribute) isInCheckout(path string) bool {
	for dir := filepath.Dir(path); t.owner != nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if ref, _ := model.ParseRef(t.owner(model.PathObject(dir))); ref.Type == "git" {
			return true
		}
	}
	return false
}

func (f *file) hasMode() bool { return f.mode != nil || f.symbolic != nil }

// modeText returns the declared mode as a plan shows it.
func (f *file) modeText() string {
	if f.symbolic != nil {
		return f.symbolic.text
	}
	return fmt.Sprintf("%04o", *f.mode)
}

package exec

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
)

// A cancelled build may leave half a file, or a directory that make takes for up to date. So settle removes the outputs of the
// last success that were missing before the attempt, as make removes its target. The next attempt then builds them again.

// listMissing returns the outputs of the last success that do not exist, and their missing parent directories. The paths are
// inside b.dir, relative to it, and sorted. Call it before the command starts.
func (b *build) listMissing() []string {
	if !b.hasList() {
		return nil
	}
	isMissing := map[string]bool{}
	for _, name := range slices.DeleteFunc(b.before.ListGone(), b.isStray) {
		for name, _ = filepath.Rel(b.dir, joinDir(b.dir, name)); filepath.IsLocal(name) && !isMissing[name]; name = filepath.Dir(name) {
			if _, err := os.Lstat(filepath.Join(b.dir, name)); !errors.Is(err, fs.ErrNotExist) {
				break
			}
			isMissing[name] = true
		}
	}
	return slices.Sorted(maps.Keys(isMissing))
}

// removeUnfinished removes what the attempt has made of b.missing. It keeps a directory that has other files.
func (b *build) removeUnfinished() {
	if len(b.missing) == 0 {
		return
	}
	root, err := os.OpenRoot(b.dir) // a symlink that the command has made must not lead elsewhere
	if err != nil {
		return // the next attempt reports a missing working directory
	}
	defer root.Close()
	var removed []string
	for _, name := range slices.Backward(b.missing) {
		if root.Remove(name) == nil {
			removed = append(removed, name)
		}
	}
	if slices.Reverse(removed); removed != nil {
		b.notes = append(b.notes, "removed "+model.ListPaths(removed)+", which the cancelled build may have left unfinished")
	}
}

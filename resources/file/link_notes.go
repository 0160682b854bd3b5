package file

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/model/disk"
)

// noteTarget returns a note if the symlink that is about to be written will probably not work as meant. Check calls it only
// for a change, so a symlink that is as declared gets no note. hasPendingDependency is Ask.Planned.Early.
func (f *file) noteTarget(c *comparison, hasPendingDependency bool) []string {
	const missing = "the link's target is missing, but exists beside the manifest: a relative target starts at the link's directory; "
	switch {
	case f.kind != disk.Link || !c.replace:
		return nil
	case f.w.IsOverSSH && f.selfDirs.Contains(c.target) && !f.selfDirs.Contains(c.path):
		return []string{"it links into this host's copy of the project, which only the user who runs settle can enter; " +
			"for other users, copy the file with source instead"}
	case !f.isTargetBesideManifest(c, hasPendingDependency):
		return nil
	case f.w.IsOverSSH:
		return []string{missing + "copy the file with source instead"}
	}
	return []string{missing + "put ${self.dir}/ before the target"}
}

// isTargetBesideManifest reports whether a relative target is missing, but exists in the manifest's directory.
func (f *file) isTargetBesideManifest(c *comparison, hasPendingDependency bool) bool {
	meant := filepath.Join(f.base.Dir, c.target)
	if filepath.IsAbs(c.target) || meant == c.path {
		return false
	}
	if _, err := os.Lstat(meant); err != nil {
		return false
	}
	declared := f.occupiedPath().Target
	if declared == c.path { // as with ~/.bashrc and target: .bashrc
		return true
	}
	if hasPendingDependency { // a dependency may create the target; if it does not, the apply has the note
		return false
	}
	_, err := os.Lstat(filepath.Join(f.w.Disk.Real(filepath.Dir(c.path)), c.target))
	return errors.Is(err, fs.ErrNotExist) && f.w.declaredAt(declared) == nil
}

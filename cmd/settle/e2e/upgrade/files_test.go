//go:build linux

package upgrade

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/settle-cm/settle/providers/journal"
)

// checkStateIsKnown fails for a file that the release or the test's runs have written into a state, here or on a host,
// and that the table in package journal lacks. settle would trust such a file unchecked, and let a report replace it.
func (s site) checkStateIsKnown() {
	s.Helper()
	dirs, _ := filepath.Glob(filepath.Join(s.dir, "hosts", "*", "state")) // the pattern is valid
	for _, name := range []string{"travels/.settle-state", "dropped/state"} {
		if s.has(name) {
			dirs = append(dirs, filepath.Join(s.dir, name))
		}
	}
	for _, dir := range append(dirs, filepath.Join(s.dir, "state")) {
		err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
			if name == ".gitignore" { // settle creates it in .settle-state, and never reads it
				return nil
			}
			if err == nil && !d.IsDir() && !journal.IsOwn(name) {
				s.Errorf("providers/journal/entries.go lacks %s", name)
			}
			return err
		})
		if err != nil {
			s.Error(err)
		}
	}
}

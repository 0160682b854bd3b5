package journal

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// cachedDirName is the state directory that the GitHub action and the manual's pipelines keep inside the checkout.
const cachedDirName = ".settle-state"

// makeStateDir creates the state directory if it is missing. A new .settle-state gets a .gitignore, so that git and npm do
// not publish its secrets. An existing directory gets none, because its owner may commit the state on purpose.
//
// The file is not in layout: settle never reads it, and the user may edit or delete it.
func makeStateDir(dir string) error {
	if filepath.Base(dir) != cachedDirName {
		return makeDir(dir)
	}
	_, err := os.Lstat(dir)
	isNew := errors.Is(err, fs.ErrNotExist)
	if err := makeDir(dir); err != nil || !isNew {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, ".gitignore"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) { // another run was first
		return nil
	}
	if err != nil {
		return err
	}
	_, err = file.WriteString("*\n")
	return errors.Join(err, file.Close())
}

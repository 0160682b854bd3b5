package resources

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/providers/systemd"
)

// unitLoader has systemd load the unit files that any type changes, at once: a command may come
// next that starts the unit, and the next run would find the file unchanged and load nothing.
type unitLoader struct {
	command func(argv []string, extra ...string) model.Command
}

// watch returns functions that load a unit file after they have changed it.
func (l unitLoader) watch(plain disk.Functions) disk.Functions {
	watched := plain
	watched.Put = func(path string, n disk.NewFile) (bool, []string, error) {
		done, lost, err := plain.Put(path, n)
		if done && n.Kind != disk.Directory && systemd.IsUnitFile(path) {
			err = errors.Join(err, l.load(path))
		}
		return done, lost, err
	}
	watched.Remove = func(path string, tree bool) (bool, error) {
		done, err := plain.Remove(path, tree)
		if done && systemd.IsUnitFile(path) {
			err = errors.Join(err, l.load(path))
		}
		return done, err
	}
	return watched
}

// load is not interrupted with the run, because the file has changed already.
func (l unitLoader) load(path string) error {
	if os.Geteuid() != 0 { // only root may ask systemd for that
		return nil
	}
	if err := (systemd.Manager{Run: proc.Run, Command: l.command}).Reload(context.TODO()); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// hasUnits reports whether the tree in a staging directory brings unit files when it moves to a path.
func hasUnits(staging *os.Root, tree, path string) bool {
	return slices.ContainsFunc(systemd.Directories(), func(dir string) bool {
		if !disk.IsWithin(dir, path) {
			return disk.IsWithin(path, dir)
		}
		_, err := staging.Lstat(filepath.Join(tree, dir[len(path):]))
		return err == nil
	})
}

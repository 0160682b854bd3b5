package resources

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/proc"
	"github.com/settle-cm/settle/providers/system"
	"github.com/settle-cm/settle/providers/systemd"
	"github.com/settle-cm/settle/resources/exec"
)

// unitLoader has systemd load the unit files that any type changes, at once: a command may come
// next that starts the unit, and the next run would find the file unchanged and load nothing.
type unitLoader struct {
	command func(argv []string, extra ...string) model.Command
}

// owedReloads has a file for each change of a unit file, from before the change until systemd has
// loaded it. So a later run makes up for a killed one. A boot loads all units, and empties /run.
const owedReloads = "/run/settle-reload"

func newUnitLoader(commands *exec.Commands) unitLoader {
	return unitLoader{system.Commands(func(argv []string) model.Command { return commands.New(model.Base{Dir: "/"}, argv) })}
}

// watch returns functions that load a unit file after they have changed it.
func (l unitLoader) watch(plain disk.Functions) disk.Functions {
	watched := plain
	watched.Put = func(path string, n disk.NewFile) (done bool, lost []string, err error) {
		done, err = l.change(path, n.Kind != disk.Directory && systemd.IsUnitFile(path), func() (bool, error) {
			done, lost, err = plain.Put(path, n)
			return done, err
		})
		return done, lost, err
	}
	watched.Remove = func(path string, tree bool) (bool, error) {
		return l.change(path, systemd.IsUnitFile(path), func() (bool, error) { return plain.Remove(path, tree) })
	}
	return watched
}

// change makes a change of a path, and has systemd load it if it is about units.
func (l unitLoader) change(path string, isUnit bool, act func() (done bool, err error)) (bool, error) {
	if !isUnit || !canReload() {
		return act()
	}
	note := oweReload(path)
	done, err := act()
	if done {
		if failure := l.reload(); failure != nil {
			return done, errors.Join(err, fmt.Errorf("%s: %w", path, failure))
		}
	}
	_ = os.Remove(note) // at worst the next run reloads once more
	return done, err
}

// canReload reports whether systemd runs, and takes that order from this user.
func canReload() bool { return os.Geteuid() == 0 && systemd.IsBooted() }

// reload is not interrupted with the run, because the file has changed already.
func (l unitLoader) reload() error {
	return systemd.Manager{Run: proc.Run, Command: l.command}.Reload(context.TODO())
}

// oweReload returns the note that it has written. A full /run must not prevent the change.
func oweReload(path string) string {
	note := filepath.Join(owedReloads, rand.Text())
	_ = os.MkdirAll(owedReloads, 0o700)
	_ = os.Symlink(path, note) // one step, unlike a file with a content
	return note
}

// LoadOwedUnits has systemd load the unit files that an earlier run changed and did not load, because
// it was killed or the reload failed. A preview only says so. It returns nothing when no reload is owed.
func LoadOwedUnits(w World, preview bool) []model.Problem {
	notes, _ := os.ReadDir(owedReloads) // it is missing on most machines
	if len(notes) == 0 || !canReload() {
		return nil
	}
	path, _ := os.Readlink(filepath.Join(owedReloads, notes[0].Name()))
	say := func(text string, isNote bool) []model.Problem {
		return []model.Problem{{Advice: model.Advice{Message: "an earlier run did not finish its change of " + path + ": " + text}, Note: isNote}}
	}
	if preview {
		return say("apply runs systemctl daemon-reload first", true)
	}
	if err := newUnitLoader(newCommands(w)).reload(); err != nil {
		return say(err.Error(), false)
	}
	for _, note := range notes {
		_ = os.Remove(filepath.Join(owedReloads, note.Name())) // at worst the next run reloads once more
	}
	return say("systemd has now loaded its units", true)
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

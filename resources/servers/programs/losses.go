package programs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/model/program"
)

// The limits of the backup for one change. The state directory is often on a small disk.
const (
	maxLostMiB     = 100
	maxLostEntries = 10_000
)

// showLosses adds the `@loses` paths to c, to be backed up before the change. It returns an error if they
// cannot be backed up.
func (r *resource) showLosses(c *change, have state) error {
	if c.Action == model.NoAction {
		return nil
	}
	lost, err := listLosses(have[saysLoses])
	if err != nil {
		return r.fault(verbGet, err)
	}
	if len(lost) == 0 {
		return nil
	}
	for _, name := range lost {
		c.Causes = append(c.Causes, model.Cause{Kind: program.CauseLoses, Object: r.object, To: name})
		if len(lost) > 1 { // the reason lists only the first few paths
			c.Show("-", "loses: "+name)
		}
	}
	names := r.join([]string{model.ListPaths(lost)})
	c.lost = "loses " + names
	if obstacle := r.findBackupObstacle(lost); obstacle != "" {
		return fmt.Errorf("refusing to destroy %s without a backup: %s; move or delete it first", names, obstacle)
	}
	c.losses = lost
	c.Note("the change destroys " + names + "; settle makes a backup first")
	return nil
}

// listLosses returns the printed paths that exist, sorted, omitting paths inside another listed path.
func listLosses(printed []string) (lost []string, err error) {
	names := toSet(slices.Clone(printed))
	for i, name := range names {
		if !filepath.IsAbs(name) {
			return nil, errors.New("it printed @loses with a relative path: print an absolute one")
		}
		names[i] = filepath.Clean(name)
	}
	slices.SortFunc(names, func(a, b string) int { return strings.Compare(a+"/", b+"/") }) // sort a/b directly after a
	for _, name := range slices.Compact(names) {
		_, err := os.Lstat(name)
		if !errors.Is(err, fs.ErrNotExist) && (len(lost) == 0 || !disk.IsWithin(name, lost[len(lost)-1])) {
			lost = append(lost, name)
		}
	}
	return lost, nil
}

// findBackupObstacle returns why the paths cannot be backed up, or "".
func (r *resource) findBackupObstacle(lost []string) (obstacle string) {
	if r.env.BackupDir == "" {
		return "the run has no state directory"
	}
	var bytes, entries int64
	count := func(_ string, d fs.DirEntry, err error) error {
		if err != nil {
			return nil //nolint:nilerr // a plan may lack the rights of the apply, whose backup reports the error
		}
		if info, err := d.Info(); err == nil && info.Mode().IsRegular() {
			bytes += info.Size()
		}
		if entries++; bytes > maxLostMiB<<20 || entries > maxLostEntries {
			return fmt.Errorf("it is too large (more than %d MiB or %d files)", maxLostMiB, maxLostEntries)
		}
		return nil
	}
	for _, name := range lost {
		if r.env.Disk.CheckOutsideState(name, r.env.StateDir, true) != nil {
			return "it overlaps with the state directory"
		}
		if err := filepath.WalkDir(name, count); err != nil {
			return err.Error()
		}
	}
	return ""
}

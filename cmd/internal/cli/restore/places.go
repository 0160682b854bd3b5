package restore

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/settle-cm/settle/providers/files"
	"github.com/settle-cm/settle/providers/journal"
)

// places maps the id of a run to its backup directories. If the state travels, a run can have one directory in the
// state, and one in the private directory.
type places map[string][]string

// findPlaces returns the backups of a state. The private directory counts even if the state does not travel now,
// because a CI job may have used the same state. The backup of the run named is found even if the state had another
// path then.
func findPlaces(stateDir, named string) (places, error) {
	found := places{}
	if err := found.add(journal.BackupDir(stateDir, "")); err != nil {
		return nil, err
	}
	if journal.CheckPrivate() != nil {
		return found, nil //nolint:nilerr // the backups of another user are not restored
	}
	_ = found.add(journal.ChooseBackupDir(stateDir, "", true)) // an unusable home has no backups
	for _, dir := range journal.ListPrivateBackups(named) {
		if !slices.Contains(found[named], dir) {
			found[named] = append(found[named], dir)
		}
	}
	return found, nil
}

func (p places) add(parent string) error {
	entries, err := os.ReadDir(parent)
	if os.IsNotExist(err) {
		return nil
	}
	for _, entry := range entries {
		p[entry.Name()] = append(p[entry.Name()], filepath.Join(parent, entry.Name()))
	}
	return err
}

// listRuns returns the runs that have a backup, the newest first.
func (p places) listRuns() (runs []string) {
	changed := map[string]int64{} // tie-breaker: run ids have one-second resolution
	for run, dirs := range p {
		if info, err := os.Stat(filepath.Join(dirs[0], files.BackupIndex)); err == nil {
			changed[run] = info.ModTime().UnixNano()
		}
		runs = append(runs, run)
	}
	slices.SortFunc(runs, func(a, b string) int {
		secondA, _, _ := strings.Cut(a, "-")
		secondB, _, _ := strings.Cut(b, "-")
		return cmp.Or(cmp.Compare(secondB, secondA), cmp.Compare(changed[b], changed[a]), cmp.Compare(a, b))
	})
	return runs
}

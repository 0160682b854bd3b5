package journal

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
)

// BackupDir returns the directory in which a run keeps replaced files, "" when dir
// is "". All identities share one parent; run ids are unique.
func BackupDir(dir, run string) string {
	if dir == "" {
		return ""
	}
	return filepath.Join(Store{Dir: dir}.Locate(backupsDir), run)
}

// backupLife is how long a backup stays at least, unless --keep limits the history. A longer
// history than the default, as the agent of a fleet asks for, does not shorten it.
const backupLife = 30 * 24 * time.Hour

// orphanMark is the file in a backup whose run is in no history. It holds the identity.
const orphanMark = ".settle-orphan"

// MarkOrphan lets a backup whose run is in no history go when its time is over.
func MarkOrphan(backup, identity string) error {
	return os.WriteFile(filepath.Join(backup, orphanMark), []byte(identity), 0o600)
}

// pruneAllBackups prunes the backups in the state and, if it travels, in the private directory. keep is as in Finish.
func (j *Journal) pruneAllBackups(keep int) error {
	err := j.pruneBackups(BackupDir(j.store.Dir, ""), keep)
	if !j.store.Travels || CheckPrivate() != nil {
		return err
	}
	if _, missing := os.Stat(LocatePrivate()); missing != nil { // also if the home is unusable
		return err
	}
	return errors.Join(err, j.pruneBackups(ChooseBackupDir(j.store.Dir, "", true), keep), expirePrivate())
}

// pruneBackups removes backups of runs that the history has dropped, once they are old enough. Runs
// that this journal does not know may belong to another identity and are left alone. keep is as in Finish.
func (j *Journal) pruneBackups(dir string, keep int) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) || len(entries) == 0 && err == nil {
		return nil
	}
	dropped, isLimited := map[string]bool{}, keep > 0 && keep <= model.DefaultKeep
	for i := range j.records {
		dropped[j.records[i].Run] = true
	}
	for _, past := range j.Runs() {
		delete(dropped, past.Run)
	}
	for i := 0; err == nil && i < len(entries); i++ {
		run := entries[i].Name()
		backup := filepath.Join(dir, run)
		identity, unmarked := readFile(filepath.Join(backup, orphanMark))
		isOwn := dropped[run] || unmarked == nil && string(identity) == j.store.Identity
		switch {
		case isOwn && isLimited, (isOwn || unmarked == nil) && isExpired(run):
			err = os.RemoveAll(backup)
		case isOwn && unmarked != nil:
			err = MarkOrphan(backup, j.store.Identity)
		}
	}
	if err != nil {
		return j.store.explain("prune backups", dir, err)
	}
	return nil
}

// isExpired reports whether the time at the start of a run's id is longer ago than backupLife.
func isExpired(run string) bool {
	stamp, _, _ := strings.Cut(run, "-")
	began, err := time.Parse("20060102T150405Z", stamp)
	return err != nil || time.Since(began) > backupLife
}

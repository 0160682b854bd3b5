package exec

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/restorecmd"
)

// This file has the notes about the outputs that a second start has sent to a backup.

// maxRestorePaths is how many files a printed command names. For more files, it names their common directory.
const maxRestorePaths = 20

// backUpReplaced moves the previous content of the outputs that the command has replaced to the run's backup, and adds a note.
func (b *build) backUpReplaced(names []string) (err error) {
	var saved []string
	for _, path := range b.locateOutputs(names) {
		var as string
		if as, err = b.aside.BackUp(path); err != nil {
			break
		}
		saved = append(saved, as)
	}
	if saved != nil {
		b.alerts = append(b.alerts, "the command has replaced "+model.ListPaths(names[:len(saved)])+" with the content of its last success; "+
			"a file that people edit belongs under creates, not generates; to get your version back, run "+b.spellRestore(saved))
	}
	return err
}

// announceDisplaced adds a note if saved has files that were in the way of moved outputs. what names these outputs, and err is the
// error of putting them back. The note advises no restore, which would add a file to the outputs.
func (b *build) announceDisplaced(what string, saved []string, err error) {
	if saved == nil {
		return
	}
	copies := make([]string, len(saved))
	for i, path := range saved {
		copies[i] = filepath.Join(b.inputs.BackupDir, path)
	}
	verb := "settle has put back "
	if err != nil {
		verb = "settle has tried to put back "
	}
	b.alerts = append(b.alerts, verb+what+"; what was in their place is in the backup, as "+model.ListPaths(copies))
}

// spellRestore returns the command line that restores paths from the run's backup.
func (b *build) spellRestore(paths []string) string {
	if len(paths) > maxRestorePaths {
		dir := filepath.Dir(paths[0])
		for slices.ContainsFunc(paths, func(path string) bool { return !disk.IsWithin(path, dir) }) && dir != filepath.Dir(dir) {
			dir = filepath.Dir(dir)
		}
		paths = []string{dir}
	}
	return restorecmd.Spell(b.inputs.BackupDir, paths, b.inputs.ListRestoreFlags)
}

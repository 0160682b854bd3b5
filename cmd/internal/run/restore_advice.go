package run

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
	"github.com/settle-cm/settle/providers/posix"
)

// describeBackup returns the backup of the run for the report, or nil if the run has none worth a note.
func (r *run) describeBackup() *model.Backup {
	var all *model.Backup
	needsForce := false
	for _, dir := range slices.Compact([]string{journal.BackupDir(r.l.Report.State.Dir, r.l.Report.Run), r.backupDir()}) {
		b, entries := backup.Measure(dir)
		if entries == 0 || backup.IsQuiet(dir) {
			continue
		}
		if all == nil {
			all = &model.Backup{Dir: dir}
		}
		all.Bytes += b.Bytes
		needsForce = needsForce || backup.NeedsForce(dir)
	}
	if all == nil {
		return nil
	}
	flags := r.listRestoreFlags()
	if needsForce {
		flags = slices.Insert(flags, 0, "--force")
	}
	all.RestoreFlags = posix.Join(flags)
	return all
}

// listRestoreFlags returns the flags with which `settle restore` finds the backups of this request.
func (j *Request) listRestoreFlags() (flags []string) {
	if j.ListHostFlags != nil {
		flags = append(flags, j.ListHostFlags()...)
	}
	if dir, err := filepath.Abs(j.StateDir); j.StateDir != "" && err == nil {
		flags = append(flags, "--state-dir", dir)
	}
	return flags
}

package run

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/posix"
)

// describeBackup returns the backup of the run for the report, or nil if the run has none worth a note.
func (r *run) describeBackup() *model.Backup {
	b, entries := backup.Measure(r.backupDir())
	if entries == 0 || backup.IsQuiet(b.Dir) {
		return nil
	}
	flags := r.listRestoreFlags()
	if backup.NeedsForce(b.Dir) {
		flags = slices.Insert(flags, 0, "--force")
	}
	b.RestoreFlags = posix.Join(flags)
	return b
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

package run

import (
	"path/filepath"

	"github.com/settle-cm/settle/cmd/internal/run/backup"
	"github.com/settle-cm/settle/model"
)

// describeBackup returns the backup of the run for the report, or nil if the run has none.
func (r *run) describeBackup() *model.Backup {
	b, entries := backup.Measure(r.backupDir())
	if entries == 0 {
		return nil
	}
	if backup.NeedsForce(b.Dir) {
		b.RestoreFlags = []string{"--force"}
	}
	b.RestoreFlags = append(b.RestoreFlags, r.listRestoreFlags()...)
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

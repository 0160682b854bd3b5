package provision

import (
	"slices"

	"github.com/settle-cm/settle/resources/internal/restorecmd"
)

// noteReply returns the notes about a reply that is applied, and about its changes. --quiet prints those in alerts too.
func (s *server) noteReply(a *answer, changes []change, isPlan bool) (notes, alerts []string) {
	alerts = slices.Concat(s.noteDistrusted(changes, isPlan), s.noteDueCertificate(a))
	return slices.Concat(a.notes, alerts), alerts
}

// describeBackup returns how to get the previous files at paths back. A plan cannot name the run that will have the backup.
func (s *server) describeBackup(paths []string, isPlan bool) string {
	if s.w.BackupDir == "" {
		return "there is no backup without state"
	}
	if isPlan {
		return "the apply keeps a backup for settle restore"
	}
	return "there is a backup (" + restorecmd.Spell(s.w.BackupDir, paths, s.w.ListRestoreFlags) + ")"
}

//go:build linux

package upgrade

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestABackupOfAReleaseIsRestored(t *testing.T) {
	eachPruningRelease(t, func(s site) {
		run := "last"
		if s.has("late") { // it has a later backup
			run = s.findBackup("created/first.conf")
		}
		out := s.run(0, "settle restore "+run+" created/first.conf && stat -c %a created/first.conf")
		lacks := strings.Contains(out, "lacks owners, groups, modes") && strings.HasSuffix(out, "\n600\n")
		if !strings.Contains(out, "restored ") || !lacks && !strings.HasSuffix(out, "\n640\n") {
			s.Errorf("the file has not its mode, and settle does not say so:\n%s", out)
		}
	})
}

// findBackup returns the run that has a backup of a path.
func (s site) findBackup(path string) string {
	s.Helper()
	backups := filepath.Join(s.dir, "state", ".backup")
	found, err := filepath.Glob(filepath.Join(backups, "*", "mnt", path))
	if err != nil || len(found) != 1 {
		s.Fatalf("the backups of %s are %q: %v", path, found, err)
	}
	return filepath.Base(strings.TrimSuffix(found[0], "/mnt/"+path))
}

// eachReleaseWithRestoredFile is eachRelease for the recordings in which settle restore has put a pruned file back.
func eachReleaseWithRestoredFile(t *testing.T, test func(s site)) {
	t.Helper()
	eachRelease(t, func(s site) {
		if !s.has("restored") {
			s.Skip("this recording has no settle restore")
		}
		test(s)
	})
}

const applyRestored = "settle apply --strict --detailed-exitcode restored/settle.yaml"

func TestAFileThatAReleaseRestoredIsNotPruned(t *testing.T) {
	eachReleaseWithRestoredFile(t, func(s site) {
		if out := s.run(0, applyRestored); !strings.Contains(out, "settle restore has put it back") {
			s.Errorf("the apply does not say why the file stays:\n%s", out)
		}
		s.wantOutput("cd restored; stat -c %a back.conf; cat back.conf", "640\nback\n")
	})
}

// Pruning needs a creation record. The release wrote the record of back.conf into the journal,
// and left the record of gone.conf in the backup.
func TestRestoredFilesArePrunedAfterTheyWereDeclaredAgain(t *testing.T) {
	eachReleaseWithRestoredFile(t, func(s site) {
		s.run(0, "settle restore "+s.findBackup("restored/gone.conf")+" restored/gone.conf")
		s.run(0, "cp restored/settle.yaml later.yaml && cp restored/former.yaml restored/settle.yaml && "+applyRestored)
		s.run(2, "cp later.yaml restored/settle.yaml && "+applyRestored)
		s.wantOutput("ls restored", "former.yaml\nsettle.yaml\nstays.conf\n")
	})
}

func TestAFileThatARestoreReplacedIsRestored(t *testing.T) {
	eachReleaseWithRestoredFile(t, func(s site) {
		// Of the two backups with this directory, the backup of the restore belongs to no apply.
		run := s.run(0, `cd state/.backup; for run in *; do if test -e $run/.settle-orphan && test -d $run/mnt/restored; then echo $run; fi; done`)
		s.run(0, "settle restore --force "+strings.TrimSpace(run))
		s.wantOutput("cd restored; stat -c %a back.conf; cat back.conf", "644\nby hand\n")
	})
}

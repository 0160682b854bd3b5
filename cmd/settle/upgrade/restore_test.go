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

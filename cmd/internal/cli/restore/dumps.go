package restore

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
	"github.com/settle-cm/settle/providers/files"
)

// listDumps returns the paths and total size of the complete database dumps in a backup.
func listDumps(dir string) (paths []string, bytes int64) {
	dir = filepath.Join(dir, files.BackupDumps)
	entries, _ := os.ReadDir(dir) // most backups have no dumps
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && filepath.Ext(entry.Name()) == ".dump" {
			paths = append(paths, filepath.Join(dir, entry.Name()))
			bytes += info.Size()
		}
	}
	return paths, bytes
}

// noteDumps returns a note for each dump in the backup of a run.
func noteDumps(dir, run string) string {
	var b strings.Builder
	paths, _ := listDumps(dir)
	for _, path := range paths {
		fmt.Fprintf(&b, "note: settle restore does not load the dump %s: settle show %s has the command\n", escape.Text(path), escape.Text(run))
	}
	return b.String()
}

//go:build linux || darwin

package files_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/providers/files"
)

func TestBackUpAllCopiesAndIndexesEachFile(t *testing.T) {
	for _, count := range []int{2, 40} { // synced one by one, and together
		dir, backup := t.TempDir(), filepath.Join(t.TempDir(), "state", "backup")
		var paths []string
		for n := range count {
			paths = append(paths, filepath.Join(dir, fmt.Sprint(n, ".o")))
			if err := os.WriteFile(paths[n], []byte(paths[n]), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := files.BackUpAll(paths, backup); err != nil {
			t.Fatal(err)
		}
		index, _ := os.ReadFile(filepath.Join(backup, files.BackupIndex))
		for _, path := range paths {
			if got, err := os.ReadFile(filepath.Join(backup, path)); string(got) != path || !strings.Contains(string(index), path) {
				t.Errorf("the copy of %s has %q and %v, and the index %q", path, got, err, index)
			}
		}
	}
}

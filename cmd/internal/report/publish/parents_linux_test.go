package publish

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestReportDirectoryIsNotCreatedThroughAnotherUsersSymlink(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root")
	}
	const nobody = 65534
	home, target := t.TempDir(), t.TempDir()
	link := filepath.Join(home, "reports")
	if err := errors.Join(os.Symlink(target, link), os.Lchown(link, nobody, nobody), os.Chown(home, nobody, nobody)); err != nil {
		t.Fatal(err)
	}
	if err := writeReport(filepath.Join(link, "new", "r.json"), nil); err == nil {
		t.Error("the report was written")
	}
	if _, err := os.Lstat(filepath.Join(target, "new")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the directory was created: %v", err)
	}
}

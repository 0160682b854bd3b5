package archive_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model"
)

func TestBackupOfPurgeLeavesFreeSpace(t *testing.T) {
	if !inOwnMounts(t) {
		return
	}
	s := newSite(t)
	s.mount("tmpfs", "state", "size=4m")
	const place = "extract_parent: DIR/app, purge: true"
	s.step(model.Changed, "", 1, s.release("1.tar.gz", map[string]string{"x": "one"}), place)
	s.write("app/upload", strings.Repeat("x", 3<<20))
	two := s.release("2.tar.gz", map[string]string{"x": "two"})
	s.step(model.Failed, "too little free space", 1, two, place)
	if _, err := os.Stat(filepath.Join(s.dir, "app/upload")); err != nil {
		t.Error(err)
	}
	s.step(model.Changed, "checksum changed", 1, two, place, "backup: false")
}

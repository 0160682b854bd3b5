package system

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestTheStampOfADirectoryIsItsTime(t *testing.T) {
	dir := t.TempDir()
	stampAt := func(seconds int64) string {
		if err := os.Chtimes(dir, time.Time{}, time.Unix(seconds, 0)); err != nil {
			t.Fatal(err)
		}
		return Stamp(dir)
	}
	before := stampAt(1)
	for i := range 50 { // its size grows
		if err := os.Mkdir(filepath.Join(dir, strings.Repeat("x", 200)+strconv.Itoa(i)), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if same, later := stampAt(1), stampAt(2); same != before || later == before {
		t.Errorf("%q became %q with another size, and %q with another time", before, same, later)
	}
}

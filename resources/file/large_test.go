//go:build unix

package file_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/model/engine"
)

func TestLargeFileShowsChecksums(t *testing.T) {
	large := strings.Repeat("x", 300<<10)
	short := func(text string) string { return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(text)))[:19] }
	const tooLarge = "too large to be shown line by line\n"
	const replaced = "--- DIR/path\n+++ DIR/path\n" + tooLarge
	for _, tt := range []struct {
		name       string
		old        string // the content of path; "" for a missing file
		oldSize    int64  // to which path is extended
		properties string
		plain      string // the diff that saved plans and holds cover
		details    string
	}{
		{name: "replaced", old: "old", properties: "source: dist/web", plain: replaced, details: "source: dist/web\nchecksum: " + short("old") + " → " + short(large) + "\n"},
		{name: "created", properties: "source: dist/web", plain: "--- /dev/null\n+++ DIR/path\n" + tooLarge, details: "source: dist/web\nchecksum: " + short(large) + "\n"},
		{name: "in a tree", properties: "source: dist, recurse: true", plain: "--- /dev/null\n+++ DIR/path/web\n" + tooLarge, details: "source: dist/web\nchecksum: " + short(large) + "\n"},
		{name: "without a source", old: large, properties: "content: new", plain: replaced, details: "checksum: " + short(large) + " → " + short("new") + "\n"},
		{name: "huge", old: "old", oldSize: 2 << 30, properties: "content: new", plain: replaced, details: "checksum: not computed (2048.0 MiB) → " + short("new") + "\n"},
		{name: "removed", old: large, properties: "ensure: absent", plain: "--- DIR/path\n+++ /dev/null\n" + tooLarge},
		{name: "sensitive", old: "old", properties: "source: dist/web, sensitive: true", plain: "***"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			dir := t.TempDir()
			writeSparse(t, filepath.Join(dir, "dist", "web"), large, 0)
			if tt.old != "" {
				writeSparse(t, filepath.Join(dir, "path"), tt.old, tt.oldSize)
			}
			plain := strings.ReplaceAll(tt.plain, "DIR", dir)
			for _, act := range []engine.Act{engine.Preview, engine.Apply} {
				o := one(t, dir, tt.properties, act)
				if o.Diff != plain+tt.details {
					t.Errorf("%s: the diff is %q, want %q", o.Status, o.Diff, plain+tt.details)
				}
				if o.Change.DiffSum != fmt.Sprintf("%x", sha256.Sum256([]byte(plain))) {
					t.Errorf("%s: the sum is not that of %q, so stored plans and holds no longer match", o.Status, plain)
				}
			}
		})
	}
}

// writeSparse writes a text, and extends the file with zeros up to size.
func writeSparse(t *testing.T, path, text string, size int64) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(path, max(size, int64(len(text)))); err != nil {
		t.Fatal(err)
	}
}

package bundle_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
)

// rewriter overwrites a file with other bytes of the same size when it gets the first content of that file.
type rewriter struct {
	path string
	size int
}

func (w rewriter) Write(p []byte) (int, error) {
	if !strings.HasPrefix(string(p), "ooo") {
		return len(p), nil
	}
	return len(p), os.WriteFile(w.path, []byte(strings.Repeat("n", w.size)), 0o600)
}

func TestFileThatIsRewrittenWhilePackedIsRefused(t *testing.T) {
	dir := t.TempDir()
	w := rewriter{path: filepath.Join(dir, "build"), size: 1 << 20}
	if err := os.WriteFile(w.path, []byte(strings.Repeat("o", w.size)), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes(w.path, time.Time{}, time.Unix(1, 0)); err != nil { // the clock of a file system is coarse
		t.Fatal(err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	err = bundle.WriteTar(root, []bundle.Entry{{Name: "build"}}, w, bundle.DefaultLimits)
	if err == nil || !strings.Contains(err.Error(), "build: changed while it was packed") {
		t.Errorf("the error is %v", err)
	}
}

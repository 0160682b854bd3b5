package pathcase_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/settle-cm/settle/cmd/internal/run/pathcase"
)

// macDisk stands in for a disk that ignores case and normalization. Its files must have composed names in lower case.
type macDisk struct{ fs.FS }

func (d macDisk) Open(name string) (fs.File, error) {
	return d.FS.Open(strings.ReplaceAll(strings.ToLower(name), "e\u0301", "é"))
}

// link creates hard links to the file docs/a in a new directory.
func link(t *testing.T, names ...string) (root string) {
	t.Helper()
	root = t.TempDir()
	first := filepath.Join(root, "docs", "a")
	err := errors.Join(os.Mkdir(filepath.Dir(first), 0o700), os.WriteFile(first, nil, 0o600))
	for _, name := range names {
		err = errors.Join(err, os.Link(first, filepath.Join(root, "docs", name)))
	}
	if errors.Is(err, fs.ErrExist) {
		t.Skip("needs a case-sensitive disk")
	}
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestRespellOnADiskThatIgnoresCase(t *testing.T) {
	root := link(t, "readme", "café", "1")
	speller := pathcase.New(macDisk{os.DirFS(root)})
	for _, row := range []struct{ name, path, want string }{
		{"the root", "/", "/"},
		{"a name without letters", "/docs/1", "/docs/1"},
		{"a hard link keeps its name", "/docs/readme", "/docs/readme"},
		{"another case leads to the entry, not to its hard link", "/docs/README", "/docs/readme"},
		{"another case of the directory", "/Docs/readme", "/docs/readme"},
		{"another normalization", "/docs/Cafe\u0301", "/docs/café"},
		{"a missing file", "/Docs/New", "/docs/New"},
	} {
		if got := speller.Respell(row.path); got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
	if err := os.WriteFile(filepath.Join(root, "docs", "new"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := speller.Respell("/Docs/New"); got != "/docs/new" {
		t.Errorf("a file that was created later: got %q", got)
	}
}

func TestRespellChangesNothingOnACaseSensitiveDisk(t *testing.T) {
	speller := pathcase.New(os.DirFS(link(t, "readme", "README", "café", "cafe\u0301")))
	for _, name := range []string{"/docs/readme", "/docs/README", "/docs/Readme", "/Docs/a", "/docs/café", "/docs/cafe\u0301"} {
		if got := speller.Respell(name); got != name {
			t.Errorf("%q became %q", name, got)
		}
	}
}

package replace

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestFileReplacesContentAndMode(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "file")
	for text, mode := range map[string]fs.FileMode{"secret": 0o600, "open to a group": 0o664} {
		if err := File(path, []byte(text), mode); err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(path)
		info, statErr := os.Stat(path)
		if err != nil || statErr != nil || string(got) != text || info.Mode() != mode {
			t.Errorf("%q, %v, %v, %v", got, info.Mode(), err, statErr)
		}
	}
}

func TestErrorNamesTheFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	missing := filepath.Join(dir, "missing", "file")
	for path, want := range map[string]string{missing: "open " + missing + ": no such file or directory", dir: "rename " + dir + ": file exists"} {
		if err := File(path, nil, 0o600); err == nil || err.Error() != want {
			t.Errorf("says %v, want %s", err, want)
		}
	}
}

func TestErrorLeavesTheOldFileAlone(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	if err := os.WriteFile(path, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	temp, err := Create(path, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	broken := errors.New("the writer has failed")
	if err := Finish(temp, path, broken); !errors.Is(err, broken) {
		t.Errorf("says %v", err)
	}
	names, err := filepath.Glob(filepath.Join(dir, "*"))
	hidden, _ := filepath.Glob(filepath.Join(dir, ".*")) // our own pattern
	text, readErr := os.ReadFile(path)
	if err != nil || readErr != nil || len(names) != 1 || len(hidden) != 0 || string(text) != "old" {
		t.Errorf("%q beside %q has %q: %v, %v", names, hidden, text, err, readErr)
	}
}

func TestSymlink(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	link := filepath.Join(dir, "current")
	for _, target := range []string{"v1", "v2"} {
		if err := Symlink(target, link); err != nil {
			t.Fatal(err)
		}
		if got, err := os.Readlink(link); got != target {
			t.Errorf("the link points to %q, %v; want %q", got, err, target)
		}
	}
	taken := filepath.Join(dir, "taken")
	if err := os.Mkdir(taken, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := Symlink("v3", taken); err == nil {
		t.Error("a symlink has replaced a directory")
	}
	if entries, _ := os.ReadDir(dir); len(entries) != 2 {
		t.Errorf("a temporary link is left: %v", entries)
	}
}

package files_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/providers/files"
)

func TestCanBatch(t *testing.T) {
	t.Parallel()
	missing, single := &disk.State{}, &disk.State{Kind: disk.Regular, Names: 1}
	for name, c := range map[string]struct {
		path string
		file disk.NewFile
		want bool
	}{
		"a new file":       {"/a", disk.NewFile{Kind: disk.Regular, Was: missing}, true},
		"a replaced file":  {"/a", disk.NewFile{Kind: disk.Regular, Was: single}, true},
		"a hard link":      {"/a", disk.NewFile{Kind: disk.Regular, Was: &disk.State{Kind: disk.Regular, Names: 2}}, false},
		"over a directory": {"/a", disk.NewFile{Kind: disk.Regular, Was: &disk.State{Kind: disk.Directory}}, false},
		"a symlink":        {"/a", disk.NewFile{Kind: disk.Link, Was: missing}, false},
		"in place":         {"/a", disk.NewFile{Kind: disk.Regular, Was: single, InPlace: true}, false},
		"validated":        {"/a", disk.NewFile{Kind: disk.Regular, Was: single, Ready: os.Remove}, false},
		"not compared":     {"/a", disk.NewFile{Kind: disk.Regular}, false},
		"a temporary name": {"/.a.settle-new", disk.NewFile{Kind: disk.Regular, Was: missing}, false},
	} {
		if got := files.CanBatch(c.path, &c.file); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// addToBatch adds a new file, and reports whether the file was written at once.
func addToBatch(t *testing.T, b *files.Batch, path, content string) bool {
	t.Helper()
	done, _, err := b.Put(path, disk.NewFile{Kind: disk.Regular, Content: text(content), Was: &disk.State{}})
	if err != nil {
		t.Fatal(err)
	}
	return done
}

// startBatch returns a batch with the pending file "a" in a new directory.
func startBatch(t *testing.T) (b *files.Batch, dir string) {
	t.Helper()
	b, dir = &files.Batch{}, t.TempDir()
	t.Cleanup(func() { _, _ = b.Flush() })
	if addToBatch(t, b, filepath.Join(dir, "a"), "a") {
		t.Skip("the file system of the temporary directory gets no batches")
	}
	return b, dir
}

func expectContents(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	got := map[string]string{}
	for _, e := range entries {
		content, readErr := os.ReadFile(filepath.Join(dir, e.Name()))
		got[e.Name()], err = string(content), errors.Join(err, readErr)
	}
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Errorf("%v\n%s", err, diff)
	}
}

func TestBatchEndsAtItsLimits(t *testing.T) {
	t.Parallel()
	for size, want := range map[int]int{1: 126, 1 << 20: 4} { // "a" and the directory count too
		b, dir := startBatch(t)
		added := 0
		for added <= want && !b.IsFull() {
			added++
			if addToBatch(t, b, filepath.Join(dir, strconv.Itoa(added)), strings.Repeat("x", size)) {
				t.Fatal("Put has renamed files, so its error could be about another file")
			}
		}
		if added != want {
			t.Errorf("the batch ended after %d files of %d bytes, want %d", added, size, want)
		}
	}
}

func TestBatchKeepsAFileCreatedMeanwhile(t *testing.T) {
	t.Parallel()
	b, dir := startBatch(t)
	addToBatch(t, b, filepath.Join(dir, "b"), "b")
	addToBatch(t, b, filepath.Join(dir, "c"), "c")
	if err := os.WriteFile(filepath.Join(dir, "b"), []byte("edited"), 0o600); err != nil {
		t.Fatal(err)
	}
	if done, err := b.Flush(); !done || err == nil {
		t.Errorf("got %v and %v, want true and an error", done, err)
	}
	expectContents(t, dir, map[string]string{"a": "a", "b": "edited"})
}

func TestBatchKeepsEarlierFilesAfterAFailedWrite(t *testing.T) {
	t.Parallel()
	b, dir := startBatch(t)
	n := disk.NewFile{Kind: disk.Regular, Was: &disk.State{}, Content: func(io.Writer) error { return io.ErrShortWrite }}
	if _, _, err := b.Put(filepath.Join(dir, "b"), n); !errors.Is(err, io.ErrShortWrite) {
		t.Errorf("got %v", err)
	}
	if done, err := b.Flush(); !done || err != nil {
		t.Errorf("got %v and %v, want true and nil", done, err)
	}
	expectContents(t, dir, map[string]string{"a": "a"})
}

func TestSweepLeavesAPendingFile(t *testing.T) {
	t.Parallel()
	_, dir := startBatch(t)
	if err := files.Sweep(filepath.Join(dir, "a")); err == nil {
		t.Error("no error")
	}
	expectContents(t, dir, map[string]string{".a.settle-new": "a"})
}

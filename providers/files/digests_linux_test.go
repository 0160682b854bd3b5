package files

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

// openAged opens path once its ctime is old enough for the cache.
func openAged(t *testing.T, path string) *os.File {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	for v, _ := readVersion(file); v.age() < clockTick; {
		runtime.Gosched()
	}
	return file
}

func createSparse(t *testing.T, size int64) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, size)); err != nil {
		t.Fatal(err)
	}
	return path
}

// digestOr returns the cached digest of path, or computed.
func digestOr(t *testing.T, path, computed string) string {
	t.Helper()
	digest, err := DigestOnce(openAged(t, path), func(io.Reader) (string, error) { return computed, nil })
	if err != nil {
		t.Fatal(err)
	}
	return digest
}

func editKeepingSizeAndDate(t *testing.T, path string) {
	t.Helper()
	info, err := os.Stat(path)
	if err == nil {
		err = errors.Join(os.WriteFile(path, []byte("edited"), 0o600), os.Truncate(path, info.Size()),
			os.Chtimes(path, info.ModTime(), info.ModTime()))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// The tests are not parallel, because a child of another test could inherit a descriptor that is open for writing.

func TestDigestIsCachedUntilTheFileChanges(t *testing.T) {
	path := createSparse(t, minCachedSize)
	digestOr(t, path, "first")
	if got := digestOr(t, path, "second"); got != "first" {
		t.Errorf("unchanged: got %q", got)
	}
	editKeepingSizeAndDate(t, path)
	if got := digestOr(t, path, "third"); got != "third" {
		t.Errorf("edited: got %q", got)
	}
}

func TestDigestIsNotCached(t *testing.T) {
	small, busy := createSparse(t, minCachedSize-1), createSparse(t, minCachedSize)
	writer, err := os.OpenFile(busy, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	for name, path := range map[string]string{"small": small, "open for writing": busy} {
		digestOr(t, path, "first")
		if got := digestOr(t, path, "second"); got != "second" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestCopyGetsTheDigestOfAnUnchangedSource(t *testing.T) {
	for isEdited, want := range map[bool]string{false: "source", true: ""} {
		path, copyPath := createSparse(t, minCachedCopySize), createSparse(t, 0)
		digestOr(t, path, "source")
		source := openAged(t, path)
		if isEdited {
			editKeepingSizeAndDate(t, path)
		}
		to, err := os.OpenFile(copyPath, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		got, err := CopyIfCached(to, source)
		if err = errors.Join(err, to.Truncate(minCachedCopySize), to.Close()); got != want || err != nil {
			t.Errorf("CopyIfCached, edited %v: got %q and %v", isEdited, got, err)
		}
		CacheCopy(copyPath, source)
		if got := digestOr(t, copyPath, ""); got != want {
			t.Errorf("CacheCopy, edited %v: got %q", isEdited, got)
		}
	}
}

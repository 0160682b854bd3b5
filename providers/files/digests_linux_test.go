package files

import (
	"bytes"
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

// createCacheable creates a file with some content. It skips the test if the file system gets no cached digests.
func createCacheable(t *testing.T, size int64) string {
	t.Helper()
	path := createSparse(t, size)
	writeKeepingSizeAndDate(t, path, "content")
	file := openAged(t, path)
	if v, ok := readVersion(file); !ok || !v.isStable(file) {
		t.Skip("the file system of the temporary directory gets no cached digests")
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

func writeKeepingSizeAndDate(t *testing.T, path, content string) {
	t.Helper()
	info, err := os.Stat(path)
	if err == nil {
		err = errors.Join(os.WriteFile(path, []byte(content), 0o600), os.Truncate(path, info.Size()),
			os.Chtimes(path, info.ModTime(), info.ModTime()))
	}
	if err != nil {
		t.Fatal(err)
	}
}

// The tests are not parallel, because a child of another test could inherit a descriptor that is open for writing.

func TestDigestIsCachedUntilTheFileChanges(t *testing.T) {
	path := createCacheable(t, minCachedSize)
	digestOr(t, path, "first")
	if got := digestOr(t, path, "second"); got != "first" {
		t.Errorf("unchanged: got %q", got)
	}
	writeKeepingSizeAndDate(t, path, "edited")
	if got := digestOr(t, path, "third"); got != "third" {
		t.Errorf("edited: got %q", got)
	}
}

func TestDigestIsNotCached(t *testing.T) {
	small, busy := createSparse(t, minCachedSize-1), createCacheable(t, minCachedSize)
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
		path, copyPath := createCacheable(t, minCachedCopySize), createSparse(t, 0)
		digestOr(t, path, "source")
		source := openAged(t, path)
		if isEdited {
			writeKeepingSizeAndDate(t, path, "edited")
		}
		to, err := os.OpenFile(copyPath, os.O_WRONLY, 0)
		if err != nil {
			t.Fatal(err)
		}
		got, err := CopyIfCached(to, source)
		if !isEdited {
			expectSameContent(t, path, copyPath)
		}
		if err = errors.Join(err, to.Truncate(minCachedCopySize), to.Close()); got != want || err != nil {
			t.Errorf("CopyIfCached, edited %v: got %q and %v", isEdited, got, err)
		}
		CacheCopy(copyPath, source)
		if got := digestOr(t, copyPath, ""); got != want {
			t.Errorf("CacheCopy, edited %v: got %q", isEdited, got)
		}
	}
}

func expectSameContent(t *testing.T, path, copyPath string) {
	t.Helper()
	want, err := os.ReadFile(path)
	got, copyErr := os.ReadFile(copyPath)
	if err = errors.Join(err, copyErr); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the copy differs: %d of %d bytes, %v", len(got), len(want), err)
	}
}

func TestDigestIsNotCachedIfTheFileChangesWhileItIsHashed(t *testing.T) {
	path := createCacheable(t, minCachedSize)
	file := openAged(t, path)
	before, _ := readVersion(file)
	_, err := DigestOnce(file, func(io.Reader) (string, error) {
		writeKeepingSizeAndDate(t, path, "edited")
		return "mixed", nil
	})
	if digest, isCached := findDigest(before); isCached || err != nil {
		t.Errorf("got %q and %v", digest, err)
	}
}

func TestIncompleteCopyIsDiscarded(t *testing.T) {
	path := createCacheable(t, minCachedSize)
	digestOr(t, path, "source")
	source := openAged(t, path)
	_, seekErr := source.Seek(1, io.SeekStart)
	to, err := os.Create(createSparse(t, 0))
	if err = errors.Join(err, seekErr); err != nil {
		t.Fatal(err)
	}
	defer to.Close()
	if got, err := CopyIfCached(to, source); got != "" || err != nil {
		t.Errorf("got %q and %v", got, err)
	}
	expectSameContent(t, createSparse(t, 0), to.Name())
	if _, err := to.ReadFrom(source); err != nil { // both files are at their start again
		t.Fatal(err)
	}
	expectSameContent(t, path, to.Name())
}

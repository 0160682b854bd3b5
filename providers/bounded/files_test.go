package bounded

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// makeFile returns a file that begins with a text, and has zeros up to its size.
func makeFile(t *testing.T, text string, size int64) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Truncate(path, size)); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAFileIsReadUpToItsLimit(t *testing.T) {
	const limit = 1 << 20
	for _, size := range []int64{0, 1, limit} {
		if data, err := ReadFile(makeFile(t, "", size), limit); err != nil || int64(len(data)) != size {
			t.Errorf("of %d bytes, %d are read: %v", size, len(data), err)
		}
	}
	path := makeFile(t, "", limit+1)
	_, err := ReadFile(path, limit)
	if !IsTooLarge(err) || err.Error() != "read "+path+": is larger than 1 MiB: is it the right file?" {
		t.Errorf("the error does not name the file and the limit: %v", err)
	}
	if _, err := ReadFile(path+".missing", limit); !errors.Is(err, fs.ErrNotExist) || IsTooLarge(err) {
		t.Errorf("a missing file gives %v", err)
	}
	if _, err := ReadFile(t.TempDir(), limit); err == nil {
		t.Error("a directory is read")
	}
}

func TestALargeFileIsRefusedUnread(t *testing.T) {
	file, err := os.Open(makeFile(t, "", 5))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	_, err = Read(file, 4)
	if offset, _ := file.Seek(0, io.SeekCurrent); !IsTooLarge(err) || offset != 0 {
		t.Errorf("%d bytes are read: %v", offset, err)
	}
}

func TestAStreamIsReadOneBytePastItsLimit(t *testing.T) {
	if data, err := Read(strings.NewReader("1234"), 4); err != nil || string(data) != "1234" {
		t.Errorf("got %q: %v", data, err)
	}
	stream := strings.NewReader("12345678")
	if _, err := Read(stream, 4); !IsTooLarge(err) || stream.Len() != 3 {
		t.Errorf("%d bytes are left: %v", stream.Len(), err)
	}
}

func TestOnlyASmallRegularFileIsLookedAt(t *testing.T) {
	small := makeFile(t, "1234", 4)
	for path, want := range map[string]string{small: "1234", makeFile(t, "12345", 5): "", small + ".missing": "", os.DevNull: ""} {
		if got := ReadSmall(path, 4); string(got) != want || (got == nil) != (want == "") {
			t.Errorf("%s gives %#v, want %q", path, got, want)
		}
	}
}

func TestTheStartOfALargeFileIsRead(t *testing.T) {
	if data, err := ReadStart(makeFile(t, "start", 100), 5); err != nil || string(data) != "start" {
		t.Errorf("got %q: %v", data, err)
	}
}

func TestATextIsFoundAnywhereInAFile(t *testing.T) {
	for _, at := range []int{0, chunk - 1, chunk, 2*chunk + 7} {
		path := makeFile(t, strings.Repeat(" ", at)+"key", int64(at+3))
		if !Contains(path, "key") || Contains(path, "keys") {
			t.Errorf("the search is wrong for a text at byte %d", at)
		}
	}
	for _, path := range []string{filepath.Join(t.TempDir(), "missing"), t.TempDir()} {
		if Contains(path, "key") {
			t.Errorf("%s has the text", path)
		}
	}
}

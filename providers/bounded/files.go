package bounded

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// Size limits for user-supplied files, in bytes. They are documented under "Other limits" in limits.md.
const (
	// Text is the limit for files that people write or settle parses, such as manifests, playbooks and fact files.
	Text = 16 << 20
	// Data is the limit for files with arbitrary content, such as encrypted files or the files of a role.
	Data = 256 << 20
	// Plan is the limit for a saved plan. It is far larger than the plan of the largest allowed manifest.
	Plan = 1 << 30
)

// TooLargeError reports that a file is larger than Limit bytes.
type TooLargeError struct{ Limit int }

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("is larger than %d MiB: is it the right file?", e.Limit>>20)
}

// IsTooLarge reports whether an error is a TooLargeError.
func IsTooLarge(err error) bool {
	_, ok := errors.AsType[*TooLargeError](err)
	return ok
}

// ReadFile is like os.ReadFile, but fails if the file is larger than limit bytes. Every error is a *fs.PathError.
func ReadFile(path string, limit int) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := Read(file, limit)
	if IsTooLarge(err) {
		return nil, &fs.PathError{Op: "read", Path: path, Err: err}
	}
	return data, err
}

// ReadSmall returns the content of a regular file of at most limit bytes, and nil in every other case. Use it to peek at a
// file when other code reports the read errors.
func ReadSmall(path string, limit int) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, _ := ReadFile(path, limit)
	return data
}

// Read is like io.ReadAll, but fails with a TooLargeError if r has more than limit bytes.
func Read(r io.Reader, limit int) ([]byte, error) {
	var data bytes.Buffer
	if size := findSize(r); size <= int64(limit) {
		data.Grow(int(size) + bytes.MinRead) // preallocate, to avoid copying as the buffer grows
	}
	if _, err := data.ReadFrom(NewReader(r, limit)); err != nil {
		return nil, err
	}
	return data.Bytes(), nil
}

// NewReader returns a reader that fails with a TooLargeError after limit bytes. If r is a regular file that is too large,
// the first Read fails.
func NewReader(r io.Reader, limit int) io.Reader {
	left := int64(limit) + 1
	if findSize(r) > int64(limit) {
		left = 0
	}
	return &reader{rest: io.LimitedReader{R: r, N: left}, limit: limit}
}

type reader struct {
	rest  io.LimitedReader // ends one byte past the limit
	limit int
}

func (r *reader) Read(p []byte) (int, error) {
	n, err := r.rest.Read(p)
	if r.rest.N == 0 {
		return 0, &TooLargeError{r.limit}
	}
	return n, err
}

// findSize returns the size of a regular file, and 0 for any other reader.
func findSize(r io.Reader) int64 {
	file, ok := r.(fs.File)
	if !ok {
		return 0
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return 0
	}
	return info.Size()
}

// ReadStart returns up to size bytes from the start of a file, for example to detect its format.
func ReadStart(path string, size int) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, int64(size)))
}

// chunk is how many bytes Contains reads at a time.
const chunk = 256 << 10

// Contains reports whether the regular file at path, which may have any size, contains text. It returns false if the file
// cannot be read.
func Contains(path, text string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	size := findSize(file)
	window := make([]byte, min(size, int64(chunk+len(text)))) // chunks overlap, since text may span a boundary
	for offset := int64(0); offset < size; offset += chunk {
		n, _ := file.ReadAt(window, offset)
		if bytes.Contains(window[:n], []byte(text)) {
			return true
		}
	}
	return false
}

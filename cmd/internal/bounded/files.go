package bounded

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// The limits of a user's file, in bytes. "Other limits" in reference.md states them.
const (
	// Text is for a file that people write or that settle parses, such as a manifest, a playbook or a file of facts.
	Text = 16 << 20
	// Data is for a file that can hold anything, such as an encrypted file or a file of a type.
	Data = 256 << 20
	// Plan is for a saved plan. It is far above the plan of the largest manifest.
	Plan = 1 << 30
)

// TooLargeError refuses a file that has more bytes than a limit.
type TooLargeError struct{ Limit int }

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("is larger than %d MiB: is it the right file?", e.Limit>>20)
}

// IsTooLarge reports whether an error is a TooLargeError.
func IsTooLarge(err error) bool {
	_, ok := errors.AsType[*TooLargeError](err)
	return ok
}

// ReadFile is os.ReadFile for a file of at most limit bytes. Each error is a *fs.PathError.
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

// ReadSmall returns the content of a regular file of at most limit bytes, and nil for anything else.
// It is for a look at a file whose errors another reader reports.
func ReadSmall(path string, limit int) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, _ := ReadFile(path, limit)
	return data
}

// Read is io.ReadAll for at most limit bytes.
func Read(r io.Reader, limit int) ([]byte, error) {
	var data bytes.Buffer
	if size := findSize(r); size <= int64(limit) {
		data.Grow(int(size) + bytes.MinRead) // otherwise the buffer of a large file grows by copying it
	}
	if _, err := data.ReadFrom(NewReader(r, limit)); err != nil {
		return nil, err
	}
	return data.Bytes(), nil
}

// NewReader returns a reader that fails with a TooLargeError after limit bytes. A regular file with more is refused unread.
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

// ReadStart returns the first bytes of a file of any size, by which its kind is known.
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

// Contains reports whether a regular file of any size has a text. A file that cannot be read has none.
func Contains(path, text string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	size := findSize(file)
	window := make([]byte, min(size, int64(chunk+len(text)))) // the text may lie across the end of a chunk
	for offset := int64(0); offset < size; offset += chunk {
		n, _ := file.ReadAt(window, offset)
		if bytes.Contains(window[:n], []byte(text)) {
			return true
		}
	}
	return false
}

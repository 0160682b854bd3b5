//go:build !linux

package files

import (
	"io"
	"os"
)

// DigestOnce calls compute. No digest is cached, because this system cannot detect whether a file is open for writing.
func DigestOnce(r io.Reader, compute func(io.Reader) (string, error)) (string, error) {
	return compute(r)
}

// CopyIfCached copies nothing, and returns "".
func CopyIfCached(*os.File, io.Reader) (string, error) { return "", nil }

// CacheCopy does nothing.
func CacheCopy(string, io.Reader) {}

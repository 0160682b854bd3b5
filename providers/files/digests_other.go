//go:build !linux

package files

import (
	"io"
	"os"

	"github.com/settle-cm/settle/model/disk"
)

// DigestOnce calls compute. No digest is cached, because this system cannot detect whether a file is open for writing.
func DigestOnce(r io.Reader, compute func(io.Reader) (string, error)) (string, error) {
	return compute(r)
}

// CopyIfCached copies nothing, and returns "".
func CopyIfCached(*os.File, io.Reader) (string, error) { return "", nil }

// CacheCopy does nothing.
func CacheCopy(string, io.Reader) {}

// VerifyCopy calls compare.
func VerifyCopy(_ io.Reader, _ string, compare func() (bool, error)) (bool, error) { return compare() }

// FindCopyDigest returns "".
func FindCopyDigest(string, disk.State) string { return "" }

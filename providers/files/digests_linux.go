package files

import (
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// The diff, the undo snapshot and the end of a run each need the SHA-256 of a file. For a large file, this process
// caches the digest until the file changes.

const (
	minCachedSize = 8 << 20
	// minCachedCopySize is the size from which hashing a new copy takes longer than waiting for clockTick.
	minCachedCopySize = 32 << 20
	// clockTick is the time within which two writes may get the same ctime.
	clockTick = 20 * time.Millisecond
)

// A copy of minCachedCopySize fills a Batch, so the copy has its final name when CacheCopy opens it.
const _ uint = minCachedCopySize - maxBatchBytes

// fileVersion identifies the content of a file. It has the ctime, because a program can restore the mtime.
type fileVersion struct {
	device, inode uint64
	size, changed int64
}

var digests sync.Map // fileVersion -> hex SHA-256

// readVersion returns the version of r, and false if r is not a file whose digest can be cached.
func readVersion(r io.Reader) (fileVersion, bool) {
	var st unix.Stat_t
	file, isFile := r.(*os.File)
	if !isFile || unix.Fstat(int(file.Fd()), &st) != nil {
		return fileVersion{}, false
	}
	v := fileVersion{device: uint64(st.Dev), size: st.Size} //nolint:unconvert // Dev has 32 bits on some architectures
	v.inode, v.changed = version(&st)
	return v, st.Size >= minCachedSize && st.Ctim.Nsec != 0 // the file system may store only seconds
}

func (v fileVersion) age() time.Duration { return time.Since(time.Unix(0, v.changed)) }

func (v fileVersion) matches(r io.Reader) bool {
	now, _ := readVersion(r)
	return now == v
}

// isStable reports whether any later write to r changes its version. A process that has the file open for writing can
// change it without a new ctime, through mmap or a write that is still running.
func (v fileVersion) isStable(r io.Reader) bool {
	file, isFile := r.(*os.File)
	if !isFile || v.age() < clockTick {
		return false
	}
	fd := int(file.Fd())
	return readFileSystemType(fd).isLocalDisk() && hasNoWriter(fd)
}

func findDigest(v fileVersion) (digest string, ok bool) {
	cached, _ := digests.Load(v)
	digest, ok = cached.(string)
	return digest, ok
}

// DigestOnce returns the hex SHA-256 of r, from the cache or from compute. r must be at its start.
func DigestOnce(r io.Reader, compute func(io.Reader) (string, error)) (string, error) {
	v, ok := readVersion(r)
	if !ok {
		return compute(r)
	}
	if digest, ok := findDigest(v); ok {
		return digest, nil
	}
	isStable := v.isStable(r)
	digest, err := compute(r)
	if err == nil && isStable && v.matches(r) {
		digests.Store(v, digest)
	}
	return digest, err
}

// CopyIfCached copies from to the empty file to inside the kernel, if the digest of from is cached, and returns that
// digest. Otherwise it returns "", and leaves from at its start and to empty.
func CopyIfCached(to *os.File, from io.Reader) (string, error) {
	v, _ := readVersion(from)
	digest, isCached := findDigest(v)
	source, isFile := from.(*os.File)
	if !isCached || !isFile {
		return "", nil
	}
	copied, err := to.ReadFrom(source)
	if err != nil {
		return "", err
	}
	if copied == v.size && v.matches(source) {
		return digest, nil
	}
	for _, file := range []*os.File{source, to} {
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return "", err
		}
	}
	return "", to.Truncate(0)
}

// CacheCopy gives the file at path the cached digest of source, from which the caller has just copied it.
func CacheCopy(path string, source io.Reader) {
	original, _ := readVersion(source)
	if original.size < minCachedCopySize {
		return
	}
	digest, isCached := findDigest(original)
	if !isCached {
		return
	}
	copied, err := Open(path)
	if err != nil {
		return // the next reader reports the error
	}
	defer copied.Close()
	v, ok := readVersion(copied)
	if !ok || v.size != original.size {
		return
	}
	time.Sleep(min(clockTick, clockTick-v.age())) // so that a write by the next resource gets another ctime
	if v.isStable(copied) {
		digests.Store(v, digest)
	}
}

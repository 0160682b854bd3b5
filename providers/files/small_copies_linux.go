package files

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/settle-cm/settle/model/disk"
)

// Undo needs the SHA-256 of each new file of a tree after the step, and again at the end of the run. Opening a small file
// costs more than hashing it, so this cache is searched with the result of Look.

// pathVersion is like fileVersion, with the path in place of the device, which Look does not return.
type pathVersion struct {
	path          string
	inode         uint64
	size, changed int64
}

var smallCopies sync.Map // pathVersion -> hex SHA-256

// VerifyCopy returns the result of compare, which has to report whether the file r has this content. If it has, and any
// later write would change the file's ctime, VerifyCopy caches the digest for FindCopyDigest.
func VerifyCopy(r io.Reader, content string, compare func() (bool, error)) (bool, error) {
	file, isFile := r.(*os.File)
	v, _ := readVersion(r)
	isStable := isFile && v.changed%int64(time.Second) != 0 && v.isStable(r) // the file system may store only seconds
	isSame, err := compare()
	if isSame && err == nil && isStable && v.matches(r) {
		smallCopies.Store(pathVersion{file.Name(), v.inode, v.size, v.changed}, fmt.Sprintf("%x", sha256.Sum256([]byte(content))))
	}
	return isSame, err
}

// FindCopyDigest returns the hex SHA-256 of the file at path, if VerifyCopy has read the version in have. Otherwise it
// returns "".
func FindCopyDigest(path string, have disk.State) string {
	cached, _ := smallCopies.Load(pathVersion{path, have.Inode, have.Size, have.Changed})
	digest, _ := cached.(string)
	return digest
}

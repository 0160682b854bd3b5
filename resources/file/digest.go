package file

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"hash"
	"io"
	"os"

	"github.com/settle-cm/settle/model/disk"
	"github.com/settle-cm/settle/resources/internal/kit"
)

// Sums are keyed and include the path. Without the key a reader of the journal
// learns nothing from them, not even that two files are equal.
const (
	sumBytes = 64 << 20 // larger contents are not summed: reading them takes too long
	sumLen   = 16       // bytes of a content's sum that are kept
	tagLen   = 6        // bytes of a path's sum that are kept
)

// What a sum is of. The words stand in the journal.
const (
	sumContent = "content"
	sumSource  = "source" // a content that came from a file
	sumTarget  = "target"
	sumTree    = "tree"
	sumURL     = "url"   // the checksum of a content that was downloaded
	sumStamp   = "stamp" // see stampFile
)

func (f *file) newHash(key []byte, of string) hash.Hash {
	h := hmac.New(sha256.New, key)
	_, _ = io.WriteString(h, of+"\x00"+f.path+"\x00") // a hash takes every write
	return h
}

func encodeSum(h hash.Hash, length int) string {
	return base64.RawURLEncoding.EncodeToString(h.Sum(nil)[:length])
}

// sumPath returns the sum of the path alone.
func (f *file) sumPath(key []byte) string { return encodeSum(f.newHash(key, "path"), tagLen) }

func (f *file) sumText(key []byte, of, text string) string {
	h := f.newHash(key, of)
	_, _ = io.WriteString(h, text) // a hash takes every write
	return encodeSum(h, sumLen)
}

// sumReader returns the sum of a reader's bytes, or "" above sumBytes.
func (f *file) sumReader(key []byte, of string, r io.Reader) (string, error) {
	h := f.newHash(key, of)
	n, err := copyAtMost(h, r, sumBytes+1)
	if err != nil || n > sumBytes {
		return "", err
	}
	return encodeSum(h, sumLen), nil
}

// stampFile returns the sum of a file's size and modification time, or "" if the file is missing. It takes the place
// of the content's sum for a file above sumBytes.
func (f *file) stampFile(key []byte, path string) string {
	info, err := os.Lstat(path)
	if err != nil {
		return ""
	}
	return f.sumText(key, sumStamp, kit.FormatStamp(path, info))
}

// sumDeclared returns the sum of the declared content, target or tree, and which
// of them it is. The sum is "" when no content is declared, when it is above
// sumBytes, and when it must not be remembered.
func (f *file) sumDeclared(key []byte) (of, sum string, err error) {
	switch {
	case f.sensitive, f.onlyCreate:
		return "", "", nil
	case f.recurse:
		sum, err = f.sumSourceTree(key)
		return sumTree, sum, err
	case f.kind == disk.Link:
		return sumTarget, f.sumText(key, sumTarget, f.target), nil
	case f.download != nil:
		return sumURL, f.sumText(key, sumURL, f.download.Checksum.String()), nil
	case f.source != "":
		of = sumSource
	case f.content != nil:
		of = sumContent
	default:
		return "", "", nil
	}
	p := f.desired()
	r, size, err := p.open(&f.w.Disk)
	if err != nil {
		return "", "", err
	}
	defer r.Close()
	if size > sumBytes {
		return of, "", nil
	}
	sum, err = f.sumReader(key, of, r)
	return of, sum, err
}

// sumSourceTree returns the sum of a source directory and of the attributes that
// are declared for the copy.
func (f *file) sumSourceTree(key []byte) (string, error) {
	digest := f.newTreeDigest(key)
	if err := f.visitTree(digest.add); err != nil {
		return "", err
	}
	return digest.finish(), nil
}

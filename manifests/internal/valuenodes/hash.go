package valuenodes

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash"
	"slices"
	"strings"
)

// Hash hashes the values that are put into a manifest.
type Hash struct {
	sum    hash.Hash // nil before the first value
	buffer []byte    // of Add
	dirs   []namedDir
}

type namedDir struct{ path, name string }

// NameDir has a name hashed in place of the path of a directory from now on.
func (t *Hash) NameDir(path, name string) {
	if dir := (namedDir{path, "\x00" + name}); !slices.Contains(t.dirs, dir) {
		t.dirs = append(t.dirs, dir)
	}
}

// ReplaceDirs returns a string with the names from NameDir in place of their paths.
func (t *Hash) ReplaceDirs(text string) string {
	for _, dir := range t.dirs {
		text = strings.ReplaceAll(text, dir.path, dir.name)
	}
	return text
}

// Add adds texts to the hash.
func (t *Hash) Add(texts ...string) {
	if t.sum == nil {
		t.sum = sha256.New()
	}
	t.buffer = t.buffer[:0]
	for _, text := range texts {
		text = t.ReplaceDirs(text)
		t.buffer = append(binary.BigEndian.AppendUint64(t.buffer, uint64(len(text))), text...)
	}
	_, _ = t.sum.Write(t.buffer) // a hash accepts every write
}

// Sum returns the hash of the files and of all values, that of the files alone
// when there were no values.
func (t *Hash) Sum(files string) string {
	if t.sum == nil {
		return files
	}
	_, _ = t.sum.Write([]byte(files)) // a hash accepts every write
	return hex.EncodeToString(t.sum.Sum(nil))
}

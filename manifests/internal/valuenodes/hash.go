package valuenodes

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"hash"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// Hash hashes the values that expressions insert into a manifest.
type Hash struct {
	SelfDirs model.SelfDirs // the directories that ${self.dir} has returned so far

	sum    hash.Hash // nil before the first value
	buffer []byte    // reused by Add
	dirs   []namedDir
}

type namedDir struct{ path, name string }

// NameDir makes later calls of Add hash name in place of the directory path.
func (t *Hash) NameDir(path, name string) {
	if dir := (namedDir{path, "\x00" + name}); !slices.Contains(t.dirs, dir) {
		t.dirs = append(t.dirs, dir)
	}
}

// ReplaceDirs replaces the paths registered with NameDir by their names, and SelfDirs by their relative paths.
func (t *Hash) ReplaceDirs(text string) string {
	text = t.SelfDirs.MakeRelative(text)
	for _, dir := range t.dirs {
		text = strings.ReplaceAll(text, dir.path, dir.name)
	}
	return text
}

// Add adds strings to the hash.
func (t *Hash) Add(texts ...string) {
	if t.sum == nil {
		t.sum = sha256.New()
	}
	t.buffer = t.buffer[:0]
	for _, text := range texts {
		text = t.ReplaceDirs(text)
		t.buffer = append(binary.BigEndian.AppendUint64(t.buffer, uint64(len(text))), text...)
	}
	_, _ = t.sum.Write(t.buffer) // never fails
}

// Sum combines files, the hash of the manifest's files, with the added values. If nothing was added, it returns files.
func (t *Hash) Sum(files string) string {
	if t.sum == nil {
		return files
	}
	_, _ = t.sum.Write([]byte(files)) // never fails
	return hex.EncodeToString(t.sum.Sum(nil))
}

// Package site decides which files of a manifest's directory a host gets, and packs them.
package site

import (
	"bytes"
	"compress/gzip"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/bundle"
	"github.com/settle-cm/settle/cmd/internal/ssh/wire"
)

// Fate says whether hosts get a file.
type Fate int

// The fates of a path.
const (
	Outside Fate = iota // it is not in the directory
	Missing             // it would be in the directory, and does not exist
	Sent
	Key     // a private key: it is sent to the hosts whose resources name it
	Private // a file of the command line
	Ignored // .settleignore names it, or it belongs to git
)

// Site is the directory of a manifest on the operator's machine.
type Site struct {
	Dir string // absolute

	real    string // Dir without links
	entries []bundle.Entry
	fates   map[string]Fate // by name
	keys    []string
	archive []byte // of the entries that all hosts get: an edit during a run reaches none of them
	common  *Pack
}

// Pack is the files that a host gets.
type Pack struct {
	Digest  string
	Entries []bundle.Entry
	Data    func() []byte // the tar.gz
}

// Open packs a directory. The files of private are left out, under whatever name they are in it.
func Open(dir string, private []string) (*Site, error) {
	s := &Site{Dir: dir, fates: map[string]Fate{".": Sent}}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	if s.real, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	if s.entries, err = bundle.List(root, wire.Limits); err != nil {
		return nil, err
	}
	s.entries = slices.DeleteFunc(s.entries, func(e bundle.Entry) bool { return strings.Contains("/"+e.Name+"/", "/.git/") })
	for _, entry := range s.entries {
		s.fates[entry.Name] = Sent
	}
	keys, err := bundle.FindKeys(dir)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if s.fates[key.Name] == Sent {
			s.fates[key.Name], s.keys = Key, append(s.keys, key.Name)
		}
	}
	s.markPrivate(private)
	sent := slices.DeleteFunc(slices.Clone(s.entries), func(e bundle.Entry) bool { return !s.Has(e.Name) })
	s.archive, err = s.writeTar(sent)
	s.common = newPack(sent, s.archive)
	return s, err
}

func (s *Site) markPrivate(paths []string) {
	var files []fs.FileInfo
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			files = append(files, info)
		}
	}
	for i := 0; len(files) > 0 && i < len(s.entries); i++ {
		name := s.entries[i].Name
		if info, err := os.Stat(filepath.Join(s.Dir, name)); err == nil && slices.ContainsFunc(files, func(f fs.FileInfo) bool { return os.SameFile(f, info) }) {
			s.fates[name] = Private
		}
	}
	s.keys = slices.DeleteFunc(s.keys, func(name string) bool { return s.fates[name] == Private })
}

// Find returns the name that an absolute path has in the directory, and what becomes of it.
func (s *Site) Find(path string) (name string, fate Fate) {
	name, ok := within(s.Dir, path)
	if !ok {
		if name, ok = within(s.real, path); !ok {
			return "", Outside
		}
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return name, Missing
	}
	if linked, ok := within(s.real, target); ok {
		name = linked
	}
	if fate, ok := s.fates[name]; ok {
		return name, fate
	}
	return name, Ignored
}

func within(dir, path string) (name string, ok bool) {
	name, err := filepath.Rel(dir, path)
	return filepath.ToSlash(name), err == nil && filepath.IsLocal(name)
}

// HasKeys reports whether the files for a host depend on its resources.
func (s *Site) HasKeys() bool { return len(s.keys) > 0 }

// HasEncrypted reports whether the directory has a file that a host may want opened.
func (s *Site) HasEncrypted() bool {
	return slices.ContainsFunc(s.entries, func(e bundle.Entry) bool { return strings.HasSuffix(e.Name, ".age") })
}

// Pack returns the files for a host whose manifest names these absolute paths. A key is among
// them when it is named, or a directory above it is.
func (s *Site) Pack(named []string) (*Pack, error) {
	keys := s.findKeys(named)
	if len(keys) == 0 {
		return s.common, nil
	}
	entries := make([]bundle.Entry, len(keys))
	for i, name := range keys {
		entries[i].Name = name
	}
	archive, err := s.writeTar(entries)
	const trailer = 1024 // the two blocks that end a tar archive
	return newPack(slices.Concat(s.common.Entries, entries), s.archive[:len(s.archive)-trailer], archive), err
}

func (s *Site) writeTar(entries []bundle.Entry) ([]byte, error) {
	root, err := os.OpenRoot(s.Dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	var archive bytes.Buffer
	err = bundle.WriteTar(root, entries, &archive, wire.Limits)
	return archive.Bytes(), err
}

// newPack returns the pack of an archive in several parts.
func newPack(entries []bundle.Entry, parts ...[]byte) *Pack {
	return &Pack{wire.Digest(parts...), entries, sync.OnceValue(func() []byte { return Compress(parts...) })}
}

func (s *Site) findKeys(named []string) []string {
	var keys []string
	for i := 0; len(s.keys) > 0 && i < len(named); i++ {
		name, fate := s.Find(named[i])
		for _, key := range s.keys {
			if fate != Outside && (key == name || name == "." || strings.HasPrefix(key, name+"/")) {
				keys = append(keys, key)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Compress returns data in the format of gzip.
func Compress(data ...[]byte) []byte {
	var packed bytes.Buffer
	w, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	for _, part := range data {
		_, _ = w.Write(part) // a buffer takes every write
	}
	_ = w.Close()
	return packed.Bytes()
}

// Name returns the name that the directory has on a host: that of the manifest, and without one
// that of the directory. It stays the same from one operator's checkout to another's.
func (s *Site) Name(manifest string) string {
	name := manifest
	if name == "" {
		name = filepath.Base(s.Dir)
	}
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.-"
	if strings.Trim(name, plain) == "" && strings.Trim(name, ".") != "" && len(name) <= 100 {
		return name
	}
	return wire.Digest([]byte(name))[:16]
}

// Origin tells the directory from others that have the same Name.
func (s *Site) Origin() string { return wire.Digest([]byte(s.real)) }

// Has reports whether all hosts get an entry of this name.
func (s *Site) Has(name string) bool { return s.fates[name] == Sent }

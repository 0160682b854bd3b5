// Package site decides which files a host gets, and packs them: the manifest's directory without
// the operator's own files, and the files that the manifest names outside of it.
package site

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/cmd/internal/project"
	"github.com/settle-cm/settle/cmd/internal/remote/bundle"
	"github.com/settle-cm/settle/cmd/internal/remote/spool"
	"github.com/settle-cm/settle/model"
)

// Fate says whether hosts get a file.
type Fate int

// The fates of a path. From Outside on, a host gets the file if its manifest names it.
const (
	Sent     Fate = iota
	Private       // a file of the command line, or of the file of hosts
	Password      // of a vault
	Ignored       // .settleignore names it, or it belongs to git

	Outside   // it is not in the directory
	Linked    // a link that leads out of the directory
	Key       // a private key, or a password that the manifest may name
	Values    // group_vars, host_vars or an inventory
	Untracked // git ignores it, in edition 2
)

// IsNeverSent reports whether a file stays behind although the manifest names it.
func (f Fate) IsNeverSent() bool { return f == Private || f == Password || f == Ignored }

// Explain returns why the hosts do not get a file.
func (f Fate) Explain() string {
	return "the hosts do not get this file, because " + map[Fate]string{
		Private:   "the command line or the file of hosts names it",
		Password:  "it holds the password of a vault",
		Ignored:   bundle.IgnoreFile + " names it",
		Outside:   "it is outside of the manifest's directory",
		Linked:    "it is a link that leads out of the directory",
		Key:       "it holds a private key or a password",
		Values:    "it belongs to an inventory",
		Untracked: "git ignores it",
	}[f]
}

// Options say what stays behind.
type Options struct {
	project.Head
	Private []string // files that no host gets, under whatever name
	// Passwords are the files of vaults' passwords. Before edition 3 a host gets one that the manifest names itself.
	Passwords []string
	Suspects  []string // files that may hold a password; see scanner.judge
	// ReadInventory reports whether a file lists hosts, and returns its files of values. isLikely says that the
	// name or the place of the file suggests so. Without the function, inventories and their values travel.
	ReadInventory func(path string, isLikely bool) (values []string, ok bool)
	SendsKeys     bool // private keys travel although nothing names them
}

// Site is the directory of a manifest on the operator's machine.
type Site struct {
	Options
	Dir string // absolute

	real         string // Dir without links
	private      []fs.FileInfo
	passwords    []fs.FileInfo
	suspects     []fs.FileInfo
	privateDirs  []string // in which these are
	patterns     bundle.Patterns
	common       *listing                     // what all hosts get
	sent         map[string]bool              // the same, by name
	archive      func() (*spool.Spool, error) // of these: an edit during a run reaches no host
	pruningTypes func() []string
	pruningFiles func() []string // that these name under their key files

	mu    sync.Mutex
	packs map[string]*Pack // by what the manifest needs
}

// Open lists a directory.
func Open(ctx context.Context, dir string, o Options) (s *Site, err error) {
	s = &Site{Options: o, Dir: dir, sent: map[string]bool{".": true}, packs: map[string]*Pack{}}
	for _, file := range o.Private {
		if info, err := os.Stat(file); err == nil {
			s.private = append(s.private, info)
		}
		if parent, err := filepath.Abs(filepath.Dir(file)); err == nil && !slices.Contains(s.privateDirs, parent) {
			s.privateDirs = append(s.privateDirs, parent)
		}
	}
	s.passwords, s.suspects = statAll(o.Passwords), statAll(o.Suspects)
	if s.real, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	if s.common, err = s.scan(ctx, ".", false); err != nil {
		return nil, err
	}
	for _, entry := range s.common.entries {
		s.sent[entry.Name] = true
	}
	s.archive = sync.OnceValues(func() (*spool.Spool, error) { return s.writeTar(s.common.entries) })
	s.pruningTypes = sync.OnceValue(s.listPruningTypes)
	s.pruningFiles = sync.OnceValue(s.listPruningFiles)
	return s, nil
}

// statAll leaves out the files that are missing.
func statAll(files []string) (list []fs.FileInfo) {
	for _, file := range files {
		if info, err := os.Stat(file); err == nil {
			list = append(list, info)
		}
	}
	return list
}

func (s *Site) path(name string) string { return filepath.Join(s.Dir, name) }

// isAmong reports whether an entry is one of some files.
func (s *Site) isAmong(name string, files []fs.FileInfo) bool {
	if len(files) == 0 {
		return false
	}
	info, err := os.Stat(s.path(name))
	return err == nil && slices.ContainsFunc(files, func(f fs.FileInfo) bool { return os.SameFile(f, info) })
}

// findSecretFate returns Sent for a file that is neither private nor a password.
func (s *Site) findSecretFate(name string) Fate {
	switch {
	case s.isAmong(name, s.private):
		return Private
	case !s.isAmong(name, s.passwords):
		return Sent
	case !model.KeepsPasswordFilesBehind.In(s.Edition):
		return Key
	}
	return Password
}

// Find returns the name under which the file at an absolute path would travel, and its fate. A
// path that would be in the directory and does not exist counts as sent.
func (s *Site) Find(file string) (name string, fate Fate) {
	name, isInside := within(s.Dir, file)
	if fate = s.common.find(name); !isInside {
		fate = Outside
	}
	if target, err := filepath.EvalSymlinks(file); fate == Sent && err == nil {
		name, _ = within(s.real, target) // no link that travels leads out
		fate = s.common.find(name)
	}
	switch {
	case fate == Sent, fate.IsNeverSent():
	case s.findSecretFate(name).IsNeverSent():
		fate = s.findSecretFate(name)
	case s.patterns.Ignore(name, false):
		fate = Ignored
	}
	return name, fate
}

// find returns the fate of an entry, which may be that of a directory above it.
func (l *listing) find(name string) Fate {
	for ; name != "." && path.Base(name) != ".."; name = path.Dir(name) {
		if fate, ok := l.held[name]; ok {
			return fate
		}
	}
	return Sent
}

func within(dir, file string) (name string, ok bool) {
	name, err := filepath.Rel(dir, file)
	return filepath.ToSlash(name), err == nil && filepath.IsLocal(name)
}

// IsBelow reports whether a name is that of a directory, or of an entry below it.
func IsBelow(name, dir string) bool {
	return name == dir || strings.HasPrefix(name, dir+"/") || dir == "." && filepath.IsLocal(name)
}

// Held returns the entries of the directory that have one of some fates, sorted.
func (s *Site) Held(fates ...Fate) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.common.held)), func(name string) bool { return !slices.Contains(fates, s.common.held[name]) })
}

// SentUntracked returns the entries that git ignores, and that all hosts get.
func (s *Site) SentUntracked() []string {
	return slices.DeleteFunc(slices.Clone(s.common.untracked), func(name string) bool { return !s.sent[name] })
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
	return Digest([]byte(name))[:16]
}

// Origin tells the directory from others that have the same Name.
func (s *Site) Origin() string { return Digest([]byte(s.real)) }

// Has reports whether a name is that of an entry of the directory, or of one beside it.
func (s *Site) Has(name string) bool {
	_, err := os.Lstat(s.path(name))
	return !filepath.IsAbs(name) && name != "" && err == nil
}

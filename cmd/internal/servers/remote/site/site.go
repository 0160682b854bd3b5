// Package site selects and packs the files that are sent to a host over ssh: the manifest's directory (the site) minus
// private files, plus outside files that the manifest references. A file's Fate says whether it is sent, and a "held" file
// is withheld.
//
// Package payload calls Open, Site.Inspect and Site.Pack; start there. Packages server and client use a few helpers.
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
	"github.com/settle-cm/settle/cmd/internal/servers/remote/bundle"
)

// Fate is whether a file is sent to hosts and, if not, why.
type Fate int

// The values of Fate. A file with Outside or a later value is sent only if the manifest references it.
const (
	Sent     Fate = iota
	Private       // named on the command line or by the inventory
	Password      // a vault password
	Ignored       // matched by .settleignore, or git's own data

	Outside   // outside the manifest's directory
	Linked    // a symlink that points outside the directory
	Key       // a private key, or a file that may contain a password
	Values    // group_vars, host_vars or an inventory
	Untracked // ignored by git
	Hidden    // the name begins with a dot, and git does not track it
	Seed      // a Choria seed after WithholdSeeds; only a `source` counts as a reference
)

// IsNeverSent reports whether a file is withheld even if the manifest references it.
func (f Fate) IsNeverSent() bool { return f == Private || f == Password || f == Ignored }

// Explain returns a message that says why the file is not sent.
func (f Fate) Explain() string {
	return "the hosts do not get this file, because " + map[Fate]string{
		Private:   "the command line or the file of hosts names it",
		Password:  "it holds the password of a vault",
		Ignored:   bundle.IgnoreFile + " names it",
		Outside:   "it is outside of the manifest's directory",
		Linked:    "it is a link that leads out of the directory",
		Key:       "it holds a private key or a password",
		Values:    "it belongs to an inventory",
		Seed:      "it is a Choria seed, and the manifest has helper_on: controller",
		Untracked: "git ignores it",
		Hidden:    "its name begins with a dot, and git does not track it",
	}[f]
}

// Options determine which files are withheld from hosts.
type Options struct {
	project.Head
	Private   []string // files that are never sent, under any name
	Passwords []string // vault password files, which are never sent
	Suspects  []string // files that may contain a password; see scanner.judge
	Only      []string // the values of --only, without which a host runs no task
	// ReadInventory reports whether a file is an inventory, and returns its variable files. isLikely means that the file's
	// name or location suggests an inventory.
	ReadInventory func(path string, isLikely bool) (values []string, ok bool)
	SendsKeys     bool // send private keys even if the manifest does not reference them
}

// Site is the manifest's directory on the controller, the machine where settle was started.
type Site struct {
	Options
	Dir string // absolute

	real           string // Dir with symlinks resolved
	private        []fs.FileInfo
	passwords      []fs.FileInfo
	suspects       []fs.FileInfo
	privateDirs    []string // directories that contain the private files
	patterns       bundle.Patterns
	common         *listing        // files sent to all hosts
	sent           map[string]bool // names in common
	snapshot       *snapshot
	withholdsSeeds bool
	pruningTypes   func() []string
	pruningFiles   func() []string // paths under the `files` key of the types that prune

	// The first result of each stat and scan is reused, so that all hosts get the same list of files.
	stats, scans sync.Map

	mu    sync.Mutex
	packs map[string]*Pack // cached by name and Needs
}

// Open scans dir, and decides which files are sent to all hosts.
func Open(ctx context.Context, dir string, o Options) (*Site, error) {
	return scanSite(ctx, dir, o, false)
}

func scanSite(ctx context.Context, dir string, o Options, withholdsSeeds bool) (s *Site, err error) {
	s = &Site{Options: o, Dir: dir, withholdsSeeds: withholdsSeeds}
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
	s.pruningTypes = sync.OnceValue(s.listPruningTypes)
	s.pruningFiles = sync.OnceValue(s.listPruningFiles)
	if err := s.scanCommon(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

// scanCommon lists the files that are sent to all hosts, and drops the results of earlier scans.
func (s *Site) scanCommon(ctx context.Context) (err error) {
	if s.common, err = s.scanWithoutSeeds(ctx, ".", false); err != nil {
		return err
	}
	s.scans.Clear()
	s.sent, s.packs = map[string]bool{".": true}, map[string]*Pack{}
	for _, entry := range s.common.entries {
		s.sent[entry.Name] = true
	}
	s.snapshot = newSnapshot(s.Dir, s.common.entries)
	return nil
}

// statAll returns the FileInfo of each file that exists.
func statAll(files []string) (list []fs.FileInfo) {
	for _, file := range files {
		if info, err := os.Stat(file); err == nil {
			list = append(list, info)
		}
	}
	return list
}

func (s *Site) path(name string) string { return filepath.Join(s.Dir, name) }

// isAmong reports whether name is the same file as one of files.
func (s *Site) isAmong(name string, files []fs.FileInfo) bool {
	if len(files) == 0 {
		return false
	}
	info, err := os.Stat(s.path(name))
	return err == nil && slices.ContainsFunc(files, func(f fs.FileInfo) bool { return os.SameFile(f, info) })
}

// findSecretFate returns the Fate of a private or password file, and Sent for any other file.
func (s *Site) findSecretFate(name string) Fate {
	switch {
	case s.isAmong(name, s.private):
		return Private
	case s.isAmong(name, s.passwords):
		return Password
	}
	return Sent
}

// Find returns the archive name and Fate of the file at an absolute path. A nonexistent path inside the directory counts as
// Sent.
func (s *Site) Find(file string) (name string, fate Fate) {
	name, isInside := within(s.Dir, file)
	if fate = s.common.find(name); !isInside {
		fate = Outside
	}
	if target, err := filepath.EvalSymlinks(file); fate == Sent && err == nil {
		name, _ = within(s.real, target) // symlinks that are sent never point outside
		fate = s.common.find(name)
	}
	switch {
	case fate == Sent, fate.IsNeverSent():
	case s.findSecretFate(name) != Sent:
		fate = s.findSecretFate(name)
	case s.patterns.Ignore(name, false):
		fate = Ignored
	}
	return name, fate
}

// isGitIgnored reports whether git ignores a file or one of its parent directories.
func (l *listing) isGitIgnored(file string) bool {
	for name := file; name != "."; name = path.Dir(name) {
		if !l.isInGit(name, name != file) {
			return true
		}
	}
	return false
}

// find returns the Fate of name, which may be inherited from a parent directory.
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

// IsBelow reports whether name is dir, or a path under dir.
func IsBelow(name, dir string) bool {
	return name == dir || strings.HasPrefix(name, dir+"/") || dir == "." && filepath.IsLocal(name)
}

// Held returns the sorted names of the withheld files that have one of the given fates.
func (s *Site) Held(fates ...Fate) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.common.held)), func(name string) bool { return !slices.Contains(fates, s.common.held[name]) })
}

// Name returns the directory's name on a host. It is based on the manifest's name, which is the same in every checkout, or
// else on the local directory's name.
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

// Origin returns a digest of the directory's path, to distinguish projects with the same Name.
func (s *Site) Origin() string { return Digest([]byte(s.real)) }

// Has reports whether name is a relative path that exists, starting from the manifest's directory.
func (s *Site) Has(name string) bool {
	_, err := os.Lstat(s.path(name))
	return !filepath.IsAbs(name) && name != "" && err == nil
}

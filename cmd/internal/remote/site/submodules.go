package site

import (
	"context"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

// standing is what holds for an entry, and for all entries below it.
type standing struct {
	ignores   func(name string, isDir bool) bool // the rules of the nearest submodule; nil outside of submodules
	isIgnored bool
	isWanted  bool   // the manifest names it, or the ignore file keeps it
	top       string // the highest ignored entry on its path that can stay behind as a whole
}

// ListIgnoredBySubmodules returns the entries of the packs so far that a submodule ignores, sorted. A directory
// stands for its files. It leaves out what the manifest names, and what the ignore file keeps with !.
// Every checkout inside of a directory counts as a submodule, because git does not look into either.
func (s *Site) ListIgnoredBySubmodules(ctx context.Context, needs Needs) []string {
	isDir, isSubmodule := s.listPacked()
	if len(isSubmodule) == 0 {
		return nil
	}
	isNamed := map[string]bool{}
	for _, file := range needs.Named {
		name, _ := s.Find(file)
		isNamed[name] = true
	}
	holdsWanted := s.findParentsOfWanted(isDir, isNamed)
	standings := map[string]standing{".": {isWanted: isNamed["."]}}
	found := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(isDir)) { // a directory comes before its entries
		own := standings[path.Dir(name)]
		if own.ignores != nil && own.ignores(name, isDir[name]) {
			own.isIgnored = true
		}
		own.isWanted = own.isWanted || isNamed[name]
		if own.isIgnored {
			own.isWanted = own.isWanted || s.patterns.Keep(name, isDir[name])
			own.findTop(name, holdsWanted[name])
		}
		if isSubmodule[name] {
			own.ignores = s.askSubmodule(ctx, name)
		}
		standings[name] = own
		if own.isIgnored && !own.isWanted && !isDir[name] {
			found[own.top] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

func (s *standing) findTop(name string, holdsWanted bool) {
	if s.top == "" && !holdsWanted {
		s.top = name
	}
}

// listPacked returns the entries of all packs by their names on this machine, and the checkouts among them.
func (s *Site) listPacked() (isDir, isSubmodule map[string]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	isDir = map[string]bool{}
	isSubmodule = map[string]bool{}
	for _, pack := range s.packs {
		for _, entry := range pack.Entries {
			name := entry.Name
			if entry.From != "" {
				name, _ = within(s.Dir, entry.From)
			}
			isDir[name] = entry.Type.IsDir()
		}
		for name := range pack.Held {
			if path.Base(name) == ".git" && name != ".git" {
				isSubmodule[path.Dir(name)] = true
			}
		}
	}
	return isDir, isSubmodule
}

// findParentsOfWanted returns the directories above the entries that the manifest names or that the ignore file keeps.
func (s *Site) findParentsOfWanted(isDir, isNamed map[string]bool) map[string]bool {
	parents := map[string]bool{}
	for name := range isDir {
		if !isNamed[name] && !s.patterns.Keep(name, isDir[name]) {
			continue
		}
		for dir := path.Dir(name); !parents[dir]; dir = path.Dir(dir) {
			parents[dir] = true
		}
	}
	return parents
}

// askSubmodule returns a function that reports whether the submodule in a directory ignores an entry.
func (s *Site) askSubmodule(ctx context.Context, dir string) func(name string, isDir bool) bool {
	root, err := os.OpenRoot(s.path(dir))
	if err != nil { // it has gone since it was packed
		return nil
	}
	defer root.Close()
	isInGit := askGit(ctx, root)
	return func(name string, isDir bool) bool { return !isInGit(strings.TrimPrefix(name, dir+"/"), isDir) }
}

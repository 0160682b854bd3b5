package site

import (
	"context"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

// standing is the git-ignore status of a path, which its children inherit.
type standing struct {
	ignores   func(name string, isDir bool) bool // rules of the nearest submodule; nil outside submodules
	isIgnored bool
	isWanted  bool   // referenced by the manifest, or included with ! in .settleignore
	top       string // topmost ignored path above or at this one that can be excluded whole
}

// ListIgnoredBySubmodules returns the sorted paths, in the packs built so far, that a git submodule ignores. A directory
// represents all its files. Paths that the manifest references, or that .settleignore includes with !, are omitted. Any
// nested checkout counts as a submodule, because git descends into neither.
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

// listPacked returns the entries of all packs by local name, and which of them are nested git checkouts.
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

// findParentsOfWanted returns the ancestors of the paths that the manifest references or .settleignore includes with !.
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
	if err != nil { // removed since it was packed
		return nil
	}
	defer root.Close()
	isInGit := askGit(ctx, root)
	return func(name string, isDir bool) bool { return !isInGit(strings.TrimPrefix(name, dir+"/"), isDir) }
}

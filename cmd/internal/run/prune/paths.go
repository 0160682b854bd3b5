package prune

import (
	"path"
	"slices"
	"strings"
)

// Resolve returns a path without the links that lead to its directory.
func (p *Records) Resolve(name string) string {
	return path.Join(p.Options.Real(path.Dir(name)), path.Base(name))
}

// Locate is Resolve with a cache, for one goroutine.
func (p *Records) Locate(name string) string {
	dir := path.Dir(name)
	if p.dirs[dir] == "" {
		p.dirs[dir] = p.Options.Real(dir)
		if p.dirs[dir] != dir {
			p.linked[dir] = p.dirs[dir]
		}
	}
	if p.dirs[dir] == dir {
		return name
	}
	return path.Join(p.dirs[dir], path.Base(name))
}

// ListSpellings returns the other names that the manifest and the records have for a path.
func (p *Records) ListSpellings(name string) (names []string) {
	resolved := p.Locate(name)
	for dir, target := range p.linked {
		if rest, below := strings.CutPrefix(resolved, target+"/"); below {
			names = append(names, path.Join(dir, rest))
		}
	}
	return slices.DeleteFunc(append(names, resolved), func(other string) bool { return other == name })
}

package prune

import (
	"path"
	"slices"
	"strings"
)

// Resolve resolves the symlinks in name's directory, but not in its last element.
func (p *Records) Resolve(name string) string {
	return path.Join(p.Options.EvalSymlinks(path.Dir(name)), path.Base(name))
}

// ResolveCached is like Resolve but caches its results. It is not safe for concurrent use.
func (p *Records) ResolveCached(name string) string {
	dir := path.Dir(name)
	if p.dirs[dir] == "" {
		p.dirs[dir] = p.Options.EvalSymlinks(dir)
		if p.dirs[dir] != dir {
			p.linked[dir] = p.dirs[dir]
		}
	}
	if p.dirs[dir] == dir {
		return name
	}
	return path.Join(p.dirs[dir], path.Base(name))
}

// ListPathAliases returns other paths that lead to name through the symlinks that ResolveCached has seen.
func (p *Records) ListPathAliases(name string) (names []string) {
	resolved := p.ResolveCached(name)
	for dir, target := range p.linked {
		if rest, below := strings.CutPrefix(resolved, target+"/"); below {
			names = append(names, path.Join(dir, rest))
		}
	}
	return slices.DeleteFunc(append(names, resolved), func(other string) bool { return other == name })
}

package prune

import (
	"path"
	"slices"
	"strings"
)

// addRespelling sets a missing Respell, and applies it to the results of EvalSymlinks. On a disk that ignores case, a path in
// another case is then treated like a path through a symlink.
func (o *Options) addRespelling() {
	if o.Respell == nil {
		o.Respell = func(name string) string { return name }
	}
	respell, evalSymlinks := o.Respell, o.EvalSymlinks
	o.EvalSymlinks = func(name string) string { return respell(evalSymlinks(name)) }
}

// Resolve returns the one path of a directory entry. It resolves the symlinks in name's directory, but not in its last element,
// and spells the result as the disk lists it.
func (p *Records) Resolve(name string) string {
	return p.Options.Respell(path.Join(p.Options.EvalSymlinks(path.Dir(name)), path.Base(name)))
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
	if p.dirs[dir] != dir {
		name = path.Join(p.dirs[dir], path.Base(name))
	}
	return p.Options.Respell(name)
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

package stale

import (
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
)

func isInFileLoop(m *model.Manifest, path string) bool {
	return slices.ContainsFunc(m.FileLoops, func(loop model.FileLoop) bool { return loop.Matches(path) })
}

// Claims are the paths that the declared resources manage, write, or read by name. They include the paths of
// disabled resources.
type Claims struct {
	files    map[string]bool
	trees    map[string]bool // under `creates` or `generates`; each stands for everything below it too
	patterns []*fileset.Set  // the lists under `generates` that have a wildcard or an exclusion
}

// ListClaims returns the claims of all resources.
func ListClaims(whole *model.Manifest) *Claims {
	c := &Claims{files: map[string]bool{}, trees: map[string]bool{}}
	for n := range whole.Resources {
		r := &whole.Resources[n]
		for _, claim := range slices.Concat(r.Objects.Claims, r.OffClaims()) {
			if claim.Kind == model.ObjectPath && claim.Relation != model.ClaimNeeds {
				c.files[claim.Name] = true
			}
		}
		c.addReads(whole, r)
		for _, path := range r.ListCreates() {
			c.trees[path] = true
		}
		c.addGenerated(r.Generates())
	}
	return c
}

// addReads adds the paths that r names. A path that a wildcard has found is not claimed, because a stale file matches too.
func (c *Claims) addReads(whole *model.Manifest, r *model.Resource) {
	paths := slices.Clone(r.Objects.Uses)
	for _, read := range r.Objects.Reads {
		if read.Pattern == "" && read.By != model.ByObject {
			paths = append(paths, read.Path)
		}
	}
	for _, path := range paths {
		if !r.Origin.IsLoopItem || !isInFileLoop(whole, path) {
			c.files[path] = true
		}
	}
}

func (c *Claims) addGenerated(set *fileset.Set) {
	switch {
	case set == nil:
	case set.Exclude != nil || slices.ContainsFunc(set.Include, func(p fileset.Pattern) bool { return p.Rest != "" }):
		c.patterns = append(c.patterns, set)
	default:
		for _, p := range set.Include {
			c.trees[p.Base] = true
		}
	}
}

// Cover reports whether a resource claims the absolute path.
func (c *Claims) Cover(path string) bool {
	for dir := path; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if c.trees[dir] {
			return true
		}
	}
	return c.files[path] || slices.ContainsFunc(c.patterns, func(set *fileset.Set) bool { return set.Contains(path, false) })
}

package fileset

import (
	"path"
	"slices"
)

// Outputs is a union of many Sets. It finds them by directory, so that a lookup does not depend on their number.
type Outputs struct {
	byBase map[string][]*Set // by Pattern.Base of each item of Set.Include
}

// Add adds the files of s, which may be nil.
func (o *Outputs) Add(s *Set) {
	if s == nil {
		return
	}
	if o.byBase == nil {
		o.byBase = map[string][]*Set{}
	}
	for _, p := range s.Include {
		o.byBase[p.Base] = append(o.byBase[p.Base], &Set{Include: []Pattern{p}, Exclude: s.Exclude})
	}
}

// AddPath adds the file with this absolute path, or all files in that directory.
func (o *Outputs) AddPath(name string) { o.Add(&Set{Include: []Pattern{{Base: name}}}) }

// Contains is like Set.Contains.
func (o *Outputs) Contains(name string, isDir bool) bool {
	contains := func(s *Set) bool { return s.Contains(name, isDir) }
	for base := name; !slices.ContainsFunc(o.byBase[base], contains); base = path.Dir(base) {
		if base == path.Dir(base) {
			return false
		}
	}
	return true
}

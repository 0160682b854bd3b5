package stale

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
	"github.com/settle-cm/settle/providers/inputs"
)

// Readers finds the enabled resource that would read a file.
type Readers struct {
	loops    []model.FileLoop
	items    map[string]string   // ids by each.value
	paths    map[string][]reader // by a plain path, which may be a directory
	patterns []reader            // one for each different pattern
}

// reader is a resource with one path or pattern that it reads.
type reader struct {
	id    string
	input *fileset.Input
}

// NewReaders indexes the resources of m, which may be a selection.
func NewReaders(m *model.Manifest) *Readers {
	x := &Readers{loops: m.FileLoops, items: map[string]string{}, paths: map[string][]reader{}}
	isListed := map[string]bool{}
	for n := range m.Resources {
		r := &m.Resources[n]
		if r.Off != nil {
			continue
		}
		x.items[r.Origin.LoopValue] = r.ID()
		for _, read := range r.Objects.Reads {
			in := read.Input
			if in == nil {
				in = &fileset.Input{Base: read.Path}
			}
			key := fmt.Sprintf("%q %q %q", in.Pattern, in.Exclude, in.ExcludeInDir)
			if read.By == model.ByObject || isListed[key] {
				continue
			}
			if isListed[key] = true; in.Rest == "" {
				x.paths[in.Base] = append(x.paths[in.Base], reader{r.ID(), in})
			} else {
				x.patterns = append(x.patterns, reader{r.ID(), in})
			}
		}
	}
	return x
}

// Conflict is a group of stale files that the run would read, and that have the same remedy.
type Conflict struct {
	Command      *Command // the former item of the first path
	Reader       string   // the id of a resource that reads the first path
	Paths        []string // absolute
	IsUnverified bool     // the paths are from Command.Unverified
}

// FindUndecided returns the files that make settle refuse the run, or nil. These are the outputs of one loop
// without `prune`, or else the unverified files of one item, because settle forget takes one item.
func (x *Readers) FindUndecided(commands []Command) *Conflict {
	var conflict Conflict
	for i := range commands {
		if c := &commands[i]; c.Prune == nil && (conflict.Command == nil || conflict.Command.Loop == c.Loop) {
			x.addRead(&conflict, c, c.Outputs)
		}
	}
	for i := 0; conflict.Command == nil && i < len(commands); i++ {
		conflict.IsUnverified = true
		if c := &commands[i]; !c.IsKept() {
			x.addRead(&conflict, c, c.Unverified)
		}
	}
	if conflict.Command == nil {
		return nil
	}
	return &conflict
}

// addRead adds the paths of c that a resource reads.
func (x *Readers) addRead(conflict *Conflict, c *Command, paths []string) {
	for _, path := range paths {
		if id := x.Find(path); id != "" {
			conflict.Command, conflict.Reader = cmp.Or(conflict.Command, c), cmp.Or(conflict.Reader, id)
			conflict.Paths = append(conflict.Paths, path)
		}
	}
}

// MapStaleSources returns the stale files of commands that are the each.value of an item of m, by the id of that item.
func MapStaleSources(m *model.Manifest, commands []Command) map[string]string {
	isStale, dirs, paths := map[string]bool{}, map[model.Pos]string{}, map[string]string{}
	for i := range commands {
		for _, path := range slices.Concat(commands[i].Outputs, commands[i].Unverified) {
			isStale[path] = true
		}
	}
	for _, loop := range m.FileLoops {
		dirs[loop.NamePos] = loop.Dir
	}
	for n := range m.Resources {
		r := &m.Resources[n]
		if path := filepath.Join(dirs[r.Pos], r.Origin.LoopValue); isStale[path] {
			paths[r.ID()] = path
		}
	}
	return paths
}

// Find returns the id of a resource that reads the absolute path through a loop, a directory or a wildcard, or "".
func (x *Readers) Find(path string) string {
	for _, loop := range x.loops {
		if item, err := filepath.Rel(loop.Dir, path); err == nil && x.items[item] != "" && loop.Matches(path) {
			return x.items[item]
		}
	}
	for dir := path; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for _, r := range x.paths[dir] {
			if !r.input.ExcludeInDir.Cover(path, false) {
				return r.id
			}
		}
	}
	for _, r := range x.patterns {
		below, err := filepath.Rel(r.input.Base, path)
		isMatch := err == nil && filepath.IsLocal(below) && inputs.Match(r.input.Rest, below, false)
		if isMatch && !r.input.Exclude.Cover(path, false) {
			return r.id
		}
	}
	return ""
}

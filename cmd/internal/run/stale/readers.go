package stale

import (
	"fmt"
	"path/filepath"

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
		if r.Off != "" {
			continue
		}
		x.items[r.Footprint.LoopValue] = r.ID()
		for _, read := range r.Footprint.Reads {
			in := read.Input
			if in == nil {
				in = &fileset.Input{Pattern: fileset.Pattern{Base: read.Path}}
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

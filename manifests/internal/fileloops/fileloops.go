// Package fileloops finds the files that a loop over files() lacks, because a command on which the loop depends has yet to
// create them. files() lists a directory while the manifest loads, which is before any command runs.
//
// The packages eval and decode record the loops in a [Set], and manifests then calls [Set.FindMissed].
package fileloops

import (
	"maps"
	"path/filepath"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// maxLoops limits the work, because each loop is compared with each output.
const maxLoops = 200

// Loop is a `for_each` that calls files().
type Loop struct {
	Pos model.Pos // of the `for_each`
	Dir string    // absolute; where its patterns start

	// FindPattern returns the pattern through which a missing file would add an item to the loop, or "". path is absolute.
	FindPattern func(path string) string

	name       model.Pos   // the position that all resources of the loop have; zero for an include
	references []model.Ref // under `require` and `subscribe`, with * for each value
}

// Set has the loops of one load. The zero value is empty.
type Set struct{ loops []Loop }

// Add records a loop.
func (s *Set) Add(l Loop) {
	if len(s.loops) < maxLoops {
		s.loops = append(s.loops, l)
	}
}

// SetResource completes the latest loop, if its `for_each` is at pos. name is the position of the resource's name, and
// references are its `require` and `subscribe`, which may be nil.
func (s *Set) SetResource(pos, name model.Pos, references ...*yaml.Node) {
	if last := len(s.loops) - 1; last >= 0 && s.loops[last].Pos == pos {
		s.loops[last].name, s.loops[last].references = name, parseReferences(references)
	}
}

func parseReferences(nodes []*yaml.Node) (refs []model.Ref) {
	for _, n := range nodes {
		if n == nil {
			continue
		}
		if ref, ok := model.ParseRef(value.AsPattern(n.Value)); ok {
			refs = append(refs, ref)
		}
		refs = append(refs, parseReferences(n.Content)...)
	}
	return refs
}

// FindMissed returns the missing paths under `creates` and `generates` that would add an item to a loop which depends on their
// command. The dependencies of the resources must be resolved.
func (s *Set) FindMissed(resources []model.Resource) (missed []model.MissedOutput) {
	for i := range s.loops {
		for _, m := range s.loops[i].findMissed(resources) {
			if !slices.Contains(missed, m) { // a file may be decoded several times
				missed = append(missed, m)
			}
		}
	}
	return missed
}

func (l *Loop) findMissed(resources []model.Resource) (missed []model.MissedOutput) {
	item, dependencies := l.listDependencies(resources)
	for _, n := range dependencies {
		for _, path := range listOutputs(&resources[n]) {
			if pattern := l.FindPattern(path); pattern != "" {
				relative, _ := filepath.Rel(l.Dir, path) // both are absolute
				missed = append(missed, model.MissedOutput{
					Pos: l.Pos, Pattern: pattern, Dir: l.Dir, Path: relative, Command: resources[n].ID(), Item: item,
				})
			}
		}
	}
	return missed
}

// listDependencies returns the id of a resource of the loop, and the indexes of the resources on which the loop depends, also
// indirectly. If the loop has no items, its references stand for its dependencies.
func (l *Loop) listDependencies(resources []model.Resource) (item string, dependencies []int) {
	var queue []int
	isListed := map[int]bool{}
	add := func(n int) {
		if !isListed[n] {
			isListed[n], queue = true, append(queue, n)
		}
	}
	isEmpty := true
	for n := range resources {
		r := &resources[n]
		isEmpty = isEmpty && r.Pos != l.name
		if r.Pos == l.name && r.Off == "" {
			item = r.ID()
			for _, e := range r.Upstream {
				add(e.On)
			}
		}
	}
	for n := 0; isEmpty && n < len(resources); n++ {
		if l.refersTo(&resources[n]) {
			add(n)
		}
	}
	for len(queue) > 0 {
		next := &resources[queue[0]]
		queue = queue[1:]
		for _, e := range next.Upstream {
			add(e.On)
		}
	}
	return item, slices.Sorted(maps.Keys(isListed))
}

func (l *Loop) refersTo(r *model.Resource) bool {
	alias := model.Ref{Type: r.Type, Name: r.Alias}
	return slices.ContainsFunc(l.references, func(ref model.Ref) bool {
		return ref == r.Ref || ref == alias || patterns.Matches(ref, r.Ref)
	})
}

// listOutputs returns the absolute paths under `creates` and `generates` of a command, without the patterns.
func listOutputs(r *model.Resource) (paths []string) {
	if r.Footprint.Creates != nil {
		paths = slices.Clone(r.Footprint.Creates.List())
	}
	if r.Footprint.Generates != nil {
		for _, p := range r.Footprint.Generates.Include {
			if p.Rest == "" {
				paths = append(paths, p.Base)
			}
		}
	}
	return paths
}

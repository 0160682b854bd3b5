// Package fileloops finds the commands on which a loop over files() depends. files() lists a directory while the manifest
// loads, so the loop lacks a file that such a command creates.
//
// The packages eval and decode record the loops in a [Set], and manifests then calls [Set.Resolve].
package fileloops

import (
	"maps"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// maxLoops limits the work, because each loop is compared with each output.
const maxLoops = 200

// loop is a `for_each` that calls files().
type loop struct {
	model.FileLoop

	name       model.Pos   // the position that all resources of the loop have; zero for an include
	references []model.Ref // under `require` and `subscribe`, with * for each value
}

// Set has the loops of one load. The zero value is empty.
type Set struct{ loops []loop }

// Add records a loop.
func (s *Set) Add(l model.FileLoop) {
	if len(s.loops) < maxLoops {
		s.loops = append(s.loops, loop{FileLoop: l})
	}
}

// SetResource completes the latest loop, if its `for_each` is at pos. name is the position of the resource's name, ref
// is FileLoop.Ref, and references are the resource's `require` and `subscribe`, which may be nil.
func (s *Set) SetResource(pos, name model.Pos, ref model.Ref, references ...*yaml.Node) {
	if last := len(s.loops) - 1; last >= 0 && s.loops[last].Pos == pos {
		s.loops[last].name, s.loops[last].Ref, s.loops[last].references = name, ref, parseReferences(references)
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

// Resolve returns the loops with their Item and Commands. The dependencies of the resources must be resolved.
func (s *Set) Resolve(resources []model.Resource) (loops []model.FileLoop) {
	for _, l := range s.loops {
		var dependencies []int
		l.Item, dependencies = l.listDependencies(resources)
		for _, n := range dependencies {
			if r := &resources[n]; r.Footprint.Creates != nil || r.Footprint.Generates != nil {
				l.Commands = append(l.Commands, r.ID())
			}
		}
		loops = append(loops, l.FileLoop)
	}
	return loops
}

// listDependencies returns the id of a resource of the loop, and the indexes of the resources on which the loop depends, also
// indirectly. If the loop has no items, its references stand for its dependencies.
func (l *loop) listDependencies(resources []model.Resource) (item string, dependencies []int) {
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

func (l *loop) refersTo(r *model.Resource) bool {
	alias := model.Ref{Type: r.Type, Name: r.Alias}
	return slices.ContainsFunc(l.references, func(ref model.Ref) bool {
		return ref == r.Ref || ref == alias || patterns.Matches(ref, r.Ref)
	})
}

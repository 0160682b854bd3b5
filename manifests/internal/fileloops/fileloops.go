// Package fileloops finds the commands on which a loop over files() depends. files() lists a directory while the manifest
// loads, so the loop lacks a file that such a command creates, unless an earlier command names it under `generates` or `creates`.
//
// The packages eval and decode record the loops in a [Set], and manifests then calls [Set.Resolve].
package fileloops

import (
	"maps"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/fileset"
	"github.com/settle-cm/settle/model/value"
)

// maxLoops limits the work, because each loop is compared with each output.
const maxLoops = 200

// loop is a `for_each` that calls files().
type loop struct {
	model.FileLoop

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

// SetResource passes the latest loop to complete, if its `for_each` is at pos. references are the resource's `require` and
// `subscribe`, which may be nil.
func (s *Set) SetResource(pos model.Pos, complete func(*model.FileLoop), references ...*yaml.Node) {
	if last := len(s.loops) - 1; last >= 0 && s.loops[last].Pos == pos {
		complete(&s.loops[last].FileLoop)
		s.loops[last].references = parseReferences(references)
	}
}

func parseReferences(nodes []*yaml.Node) (refs []model.Ref) {
	for _, n := range nodes {
		if n == nil {
			continue
		}
		if ref, ok := model.ParseRef(model.CompleteRef(value.AsPattern(n.Value))); ok {
			refs = append(refs, ref)
		}
		refs = append(refs, parseReferences(n.Content)...)
	}
	return refs
}

// Resolve returns the loops with their Item, Commands and Later. The dependencies of the resources must be resolved.
func (s *Set) Resolve(resources []model.Resource) (loops []model.FileLoop) {
	for _, l := range s.loops {
		var dependencies []int
		l.Item, dependencies = l.listDependencies(resources)
		for _, n := range dependencies {
			if r := &resources[n]; r.Creates() != nil || r.Generates() != nil {
				l.Commands = append(l.Commands, r.ID())
			}
		}
		l.Later = l.listLater(resources)
		loops = append(loops, l.FileLoop)
	}
	return loops
}

// listLater returns model.FileLoop.Later. It compares only the commands in the file of the loop, whose lines give the order.
func (l *loop) listLater(resources []model.Resource) (ids []string) {
	isMatch := func(p fileset.Pattern) bool { return p.HasExtension() && l.Matches(p.Base) }
	for n := range resources {
		r := &resources[n]
		isLater := r.File == l.NamePos.File && r.Line > l.NamePos.Line
		if isLater && r.Generates() != nil && slices.ContainsFunc(r.Generates().Include, isMatch) {
			ids = append(ids, r.ID())
		}
	}
	return ids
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
		isEmpty = isEmpty && r.Pos != l.NamePos
		if r.Pos == l.NamePos && r.Off == nil {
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

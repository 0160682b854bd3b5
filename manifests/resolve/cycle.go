package resolve

import (
	"fmt"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// linkIndex finds the references that made an edge. Edges do not hold them, because a large
// manifest has a million edges and needs their references only to describe a cycle.
type linkIndex struct {
	in     entry.Entries
	names  *names
	byFrom [len(entry.LinkProperties)]map[int][]*entry.References // by property and by the resource that refers
}

// newLinkIndex is called for a manifest with cycles only: others need no index.
func newLinkIndex(in entry.Entries, names *names) linkIndex {
	x := linkIndex{in: in, names: names}
	for i := range in.Links {
		x.byFrom[i] = make(map[int][]*entry.References, len(in.Links[i]))
		for n := range in.Links[i] {
			links := &in.Links[i][n]
			x.byFrom[i][links.From] = append(x.byFrom[i][links.From], links)
		}
	}
	return x
}

// find returns the reference because of which resource n waits for resource on.
func (x *linkIndex) find(n, on int) (entry.Link, model.EdgeKind) {
	for _, e := range x.in.Resources[n].Upstream {
		if e.On != on || int(e.By) >= len(x.byFrom) {
			continue
		}
		from, to := n, on
		if isBackward(e.By) {
			from, to = on, n
		}
		for _, links := range x.byFrom[e.By][from] {
			for i := range links.Items {
				if ref, ok := model.ParseRef(links.Items[i].Text); ok && x.names.indexes[ref] == to {
					return links.Link(i), e.By
				}
			}
		}
	}
	return entry.Link{}, 0 // not reached: an edge that follows from a path closes no cycle
}

// refuseCycle reports a cycle edge by edge, each as it is written in the file.
func (x *linkIndex) refuseCycle(cycle []int, sink *entry.Sink) {
	var b strings.Builder
	b.WriteString("these wait for each other:")
	var first entry.Link
	var property string
	for i, n := range cycle {
		link, by := x.find(n, cycle[(i+1)%len(cycle)])
		to := cycle[(i+1)%len(cycle)]
		if isBackward(by) {
			to = n
		}
		written := by.String()
		if by == model.ByRequire && hasSteps(x.in.Resources[n]) {
			written = "steps"
		}
		if i == 0 {
			first, property = link, written
		}
		fmt.Fprintf(&b, "\n  %s: %s %s %s", entry.Line(link.Pos), x.in.IDs[link.From], verbs[written], x.in.IDs[to])
	}
	s := entry.Subject{ID: x.in.IDs[first.From], Property: property}
	sink.Refuse(s.Problem(first.Pos, b.String(), ""))
}

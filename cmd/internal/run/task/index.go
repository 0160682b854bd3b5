package task

import (
	"cmp"
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// index finds and selects resources without scanning the manifest, because a call may have thousands of selections.
type index struct {
	whole    *model.Manifest
	byName   map[string][]int             // the resources by id, by alias, and by the id of a role instance
	closers  map[*model.CommandPair][]int // the closers of each pair
	position []int                        // of each resource in whole.Order

	leadsToList []bool // the results of hasLists; nil until it is called
}

// indexOf returns the index of whole. It keeps the index until the manifest is loaded again.
func (c *Call) indexOf(whole *model.Manifest) *index {
	if c.index == nil || c.index.whole != whole {
		c.index = newIndex(whole)
	}
	return c.index
}

func newIndex(whole *model.Manifest) *index {
	x := &index{
		whole: whole, byName: make(map[string][]int, len(whole.Resources)),
		closers: map[*model.CommandPair][]int{}, position: make([]int, len(whole.Resources)),
	}
	for at, n := range whole.Order {
		x.position[n] = at
	}
	for n := range whole.Resources {
		r := &whole.Resources[n]
		for _, name := range append([]string{r.ID(), r.AliasID()}, r.Origin.Instances...) {
			if name != "" {
				x.byName[name] = append(x.byName[name], n)
			}
		}
		if r.IsCloser() {
			x.closers[r.Pair] = append(x.closers[r.Pair], n)
		}
	}
	return x
}

// find returns the resource with this id, or nil.
func (x *index) find(id string) *model.Resource {
	for _, n := range x.byName[id] {
		if r := &x.whole.Resources[n]; r.ID() == id {
			return r
		}
	}
	return nil
}

// selectNames returns the same manifest as [model.Selection.Select] for these names and reloads.
func (x *index) selectNames(names []string, reloads map[string]bool) *model.Manifest {
	candidates := x.listReachable(slices.AppendSeq(slices.Clone(names), maps.Keys(reloads)))
	return model.Selection{Only: names, Reloads: reloads}.Select(x.extract(candidates))
}

// listReachable returns the sorted indexes of all resources that the names could select: the named resources, their
// dependencies, and the closers of the openers among them. It has to cover each rule of [model.Selection.Select].
func (x *index) listReachable(names []string) []int {
	var open []int
	for _, name := range names {
		open = append(open, x.byName[name]...)
	}
	isReached := map[int]bool{}
	for ; len(open) > 0; open = open[1:] {
		n := open[0]
		if isReached[n] {
			continue
		}
		isReached[n] = true
		r := &x.whole.Resources[n]
		for _, e := range r.Upstream {
			open = append(open, e.On)
		}
		if r.IsOpener() {
			open = append(open, x.closers[r.Pair]...)
		}
	}
	return slices.Sorted(maps.Keys(isReached))
}

// extract returns a manifest with only these resources. kept is sorted, and includes the dependencies of its resources.
func (x *index) extract(kept []int) *model.Manifest {
	if len(kept) == len(x.whole.Resources) {
		return x.whole
	}
	part := *x.whole
	part.Resources, part.Order = make([]model.Resource, len(kept)), make([]int, len(kept))
	for i, n := range kept {
		r := &part.Resources[i]
		*r, part.Order[i] = x.whole.Resources[n], i
		r.Upstream = slices.Clone(r.Upstream)
		for at := range r.Upstream {
			r.Upstream[at].On, _ = slices.BinarySearch(kept, r.Upstream[at].On)
		}
	}
	slices.SortFunc(part.Order, func(a, b int) int { return cmp.Compare(x.position[kept[a]], x.position[kept[b]]) })
	return &part
}

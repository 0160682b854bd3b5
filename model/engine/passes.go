package engine

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// takeOverPasses marks the resources in Plan.Done and Plan.Later as belonging to other passes, and copies the results from
// Plan.Done.
func (w *walk) takeOverPasses() {
	if len(w.plan.Done)+len(w.plan.Later) == 0 {
		return
	}
	index := make(map[string]int, len(w.results))
	for n := range w.results {
		index[w.results[n].ID] = n
	}
	for _, n := range w.m.Order {
		node, r, id := &w.nodes[n], &w.m.Resources[n], w.results[n].ID
		o, isDone := w.plan.Done[id]
		node.isOutside = isDone || w.plan.Later[id]
		node.joins = node.joins && !node.isOutside
		if !isDone {
			continue
		}
		w.results[n] = o
		w.countActed(n, &o)
		w.noteFailure(n)
		if root, ok := index[cmp.Or(o.RootCause, o.PassesOn)]; ok {
			node.root = root
		}
		node.isOver = !slices.ContainsFunc(r.Upstream, func(e model.Edge) bool { return !w.nodes[e.On].isOver })
	}
}

// passOver skips a resource that belongs to another pass, and unblocks its dependents.
func (w *walk) passOver(n int) {
	if !w.nodes[n].isOver {
		w.inherit(n)
	}
	if o := &w.results[n]; o.Status != model.NotReached {
		w.past.add(&w.m.Resources[n], o, true)
		if w.opts.Watch.Passed != nil {
			w.opts.Watch.Passed(n, o)
		}
	}
	w.release(n)
}

func (w *walk) countActed(n int, o *model.Result) {
	if o.Acted {
		w.acted++
		w.actedOf[w.m.Resources[n].Type]++
	}
}

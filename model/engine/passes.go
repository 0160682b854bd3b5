package engine

import "github.com/settle-cm/settle/model"

// takeOverPasses marks the resources of Plan.Done and Plan.Later, and counts the former as ended.
func (w *walk) takeOverPasses() {
	if len(w.plan.Done)+len(w.plan.Later) == 0 {
		return
	}
	index := make(map[string]int, len(w.results))
	for n := range w.results {
		index[w.results[n].ID] = n
	}
	for n := range w.results {
		node, id := &w.nodes[n], w.results[n].ID
		o, isDone := w.plan.Done[id]
		node.isOutside = isDone || w.plan.Later[id]
		node.joins = node.joins && !node.isOutside
		if !isDone {
			continue
		}
		w.results[n] = o
		w.count(n)
		if root, ok := index[o.RootCause]; ok {
			node.root = root
		}
	}
}

// passOver lets the walk go on after a resource of another pass.
func (w *walk) passOver(n int) {
	w.inherit(n)
	if o := &w.results[n]; o.Status != model.NotReached && w.opts.Watch.Passed != nil {
		w.opts.Watch.Passed(n, o)
	}
	w.release(n)
}

// count adds a resource that has ended to the past of the walk.
func (w *walk) count(n int) {
	r, o := &w.m.Resources[n], &w.results[n]
	w.past.add(r, o, w.nodes[n].independent)
	if o.Acted {
		w.acted++
		w.actedOf[r.Type]++
	}
}

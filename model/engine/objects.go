package engine

import "github.com/settle-cm/settle/model"

// takeTurns makes each owner of an object wait for the one before it in the order of the
// manifest. That order is the same for every number of jobs, and so is each diff. Unlike an
// edge, a turn passes on no failure and selects nothing.
func (w *walk) takeTurns() {
	last := map[model.Object]int{}
	for _, n := range w.m.Order {
		claims := w.m.Resources[n].Objects
		for i := range claims {
			if !claims[i].IsExclusive() {
				continue
			}
			if before, ok := last[claims[i].Object]; ok && before != n {
				w.nodes[n].waits++
				w.nodes[n].turns = append(w.nodes[n].turns, before)
				w.nodes[before].downstream = append(w.nodes[before].downstream, n)
			}
			last[claims[i].Object] = n
		}
	}
}

// fenceRemovals lets each removal run alone, at its place in the order: no edge says what a
// resource of the manifest has in common with an object that has left it.
func (w *walk) fenceRemovals() {
	var since []int // the last removal, and the resources after it
	for _, n := range w.m.Order {
		isRemoval := w.m.Resources[n].Removal
		before := since
		if !isRemoval && w.removals {
			before = since[:1]
		} else if !isRemoval {
			before = nil
		}
		for _, on := range before {
			w.nodes[n].waits++
			w.nodes[on].downstream = append(w.nodes[on].downstream, n)
		}
		if isRemoval {
			w.nodes[n].turns, w.removals, since = before, true, nil
		}
		since = append(since, n)
	}
}

// expect notes the outcomes of a resource in a preview, for the checks after it.
func (w *walk) expect(r *model.Resource, o *model.Result) {
	leaves := o.Leaves
	for i := 0; len(o.Leaves) == 0 && i < len(r.Objects); i++ {
		if c := &r.Objects[i]; c.Role != model.RoleNeeds {
			leaves = append(leaves, model.Outcome{Object: c.Object, Unknown: true})
		}
	}
	if len(leaves) > 0 {
		w.outcomes.Add(o.ID, o.Status != model.MayRun, leaves)
	}
}

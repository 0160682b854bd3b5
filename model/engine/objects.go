package engine

import (
	"iter"
	"slices"

	"github.com/settle-cm/settle/model"
)

// A turn makes one resource wait for another that precedes it in the order of the manifest. That
// order is the same for every number of jobs, and so is each diff. Unlike an edge, a turn passes
// on no failure and selects nothing.

// turnsOfOwners yields each owner of an object with the owner before it. It leaves out other passes.
func turnsOfOwners(m *model.Manifest, nodes []node) iter.Seq2[int, int] {
	return func(yield func(n, before int) bool) {
		last := map[model.Object]int{}
		for _, n := range m.Order {
			for i := range m.Resources[n].Objects {
				c := &m.Resources[n].Objects[i]
				if !c.IsExclusive() || nodes[n].isOutside {
					continue
				}
				if before, ok := last[c.Object]; ok && before != n && !yield(n, before) {
					return
				}
				last[c.Object] = n
			}
		}
	}
}

// turnsOfRemovals yields the turns by which each removal runs alone: no edge says what a resource
// of the manifest has in common with an object that has left it.
func turnsOfRemovals(m *model.Manifest) iter.Seq2[int, int] {
	return func(yield func(n, before int) bool) {
		last := -1 // the place of the last removal in the order
		for at, n := range m.Order {
			var before []int
			switch {
			case m.Resources[n].Removal:
				before, last = m.Order[max(last, 0):at], at
			case last >= 0:
				before = m.Order[last : last+1]
			}
			if slices.ContainsFunc(before, func(on int) bool { return !yield(n, on) }) {
				return
			}
		}
	}
}

// expect notes the outcomes of a resource in a preview, for the checks after it.
func expect(outcomes *model.Outcomes, r *model.Resource, o *model.Result) {
	leaves := o.Leaves
	for i := 0; len(o.Leaves) == 0 && i < len(r.Objects); i++ {
		if c := &r.Objects[i]; c.Role != model.RoleNeeds {
			leaves = append(leaves, model.Outcome{Object: c.Object, Unknown: true})
		}
	}
	if len(leaves) > 0 {
		outcomes.Add(nameDoubt(o, leaves), o.Status != model.MayRun, leaves)
	}
	o.Leaves = nil // each edit of a file holds its whole content
}

// nameDoubt returns the resource that a later check has to name if it doubts these outcomes. Of a
// resource whose change is known, that is the one which makes it uncertain.
func nameDoubt(o *model.Result, leaves []model.Outcome) string {
	at := slices.IndexFunc(o.Causes, func(c model.Cause) bool { return c.Kind == model.CauseUpstream })
	if !model.HasCause(o.Causes, model.CauseSameOutcome) || slices.ContainsFunc(leaves, func(left model.Outcome) bool { return left.Unknown }) {
		return o.ID
	}
	return o.Causes[at].Object.Name
}

package engine

import (
	"iter"
	"slices"

	"github.com/settle-cm/settle/model"
)

// A turn is an ordering-only constraint: a resource waits for an earlier one in manifest order. Turns keep the order, and
// thus the diffs, the same for any number of jobs. Unlike a dependency, a turn does not propagate failures or pull a
// resource into a filtered run.

// turnsOfOwners serializes resources that own the same object: it yields each owner with the previous owner. Resources
// handled by another pass are omitted.
func turnsOfOwners(m *model.Manifest, nodes []nodeState) iter.Seq2[int, int] {
	return func(yield func(n, before int) bool) {
		last := map[model.Object]int{}
		for _, n := range m.Order {
			for i := range m.Resources[n].Objects.Claims {
				c := &m.Resources[n].Objects.Claims[i]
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

// turnsOfRemovals yields ordering constraints that make each removal run alone. The graph has no dependencies between
// declared resources and pruned objects, so running them in parallel is unsafe.
func turnsOfRemovals(m *model.Manifest) iter.Seq2[int, int] {
	return func(yield func(n, before int) bool) {
		last := -1 // position of the last removal in m.Order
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

// expect records the planned state of a resource's objects, so that later Check calls in the plan can read it.
func expect(outcomes *model.Outcomes, r *model.Resource, o *model.Result) {
	leaves := o.Leaves
	for i := 0; len(o.Leaves) == 0 && i < len(r.Objects.Claims); i++ {
		if c := &r.Objects.Claims[i]; c.Relation != model.ClaimNeeds {
			leaves = append(leaves, model.Outcome{Object: c.Object, Unknown: true})
		}
	}
	if len(leaves) > 0 {
		outcomes.Add(nameDoubt(o, leaves), o.Status != model.MayRun, leaves)
	}
	o.Leaves = nil // free memory: each file edit references the whole content
}

// nameDoubt returns the resource id that later resources report if this planned state makes their plan uncertain. That is
// o.ID, unless o's end state is fully known; then it is the upstream resource that makes o uncertain.
func nameDoubt(o *model.Result, leaves []model.Outcome) string {
	at := slices.IndexFunc(o.Causes, func(c model.Cause) bool { return c.Kind == model.CauseUpstream })
	if !model.HasCause(o.Causes, model.CauseSameOutcome) || slices.ContainsFunc(leaves, func(left model.Outcome) bool { return left.Unknown }) {
		return o.ID
	}
	return o.Causes[at].Object.Name
}

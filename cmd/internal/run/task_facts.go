package run

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
)

// forgetFactsOf discards the values of the facts that a name and its dependencies use, so that its turn reads them again.
// An earlier name may have changed them, as in `bump publish`. Only a load without the values shows which facts these are.
func (r *run) forgetFactsOf(ctx context.Context, name string) {
	if !r.l.Facts.HasRead() {
		return
	}
	unread := r.l.Loaded.Reload(ctx, r.l.Facts.Without(func(string) bool { return true }))
	if unread.Failure != nil {
		return
	}
	var used []string
	for _, resource := range (model.Selection{Only: []string{name}}).Select(unread.Whole).Resources {
		if w, waits := resource.Spec.(*model.Waiting); waits {
			used = append(used, w.Facts...)
			r.usedFacts[resource.ID()] = w.Facts
		}
	}
	r.l.Facts = r.l.Facts.Without(func(id string) bool { return slices.Contains(used, id) })
}

// usesChangedFact reports whether a resource uses a fact whose value has changed since the resource last ran.
func (r *run) usesChangedFact(id string) bool {
	return slices.ContainsFunc(r.usedFacts[id], func(fact string) bool { return r.ranWith[id][fact].Text != r.l.Facts.Readings[fact].Text })
}

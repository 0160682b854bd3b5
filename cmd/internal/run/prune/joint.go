package prune

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// intendJoint is intend for the resources whose work another one is about to do. The run may end
// before their turn, and a later one would find their objects without a record.
func (l *ledger) intendJoint(shared *model.SharedWork) (intended []*model.Creation, former map[string][]*model.Creation) {
	if shared == nil || len(shared.Traces) == 0 {
		return nil, nil
	}
	former = map[string][]*model.Creation{}
	for i := range l.walked.Resources {
		r := &l.walked.Resources[i]
		if traces := shared.Traces[r.ID()]; len(traces) > 0 && !r.Keep && !r.Removal {
			next, replaced := l.intend(r, traces)
			intended, former[r.ID()] = append(intended, next...), replaced
		}
	}
	return intended, former
}

// restoreUnserved takes back the records of intendJoint for the resources whose work was not done.
func (l *ledger) restoreUnserved(former map[string][]*model.Creation, served []string) (changed []*model.Creation) {
	for _, id := range slices.Sorted(maps.Keys(former)) {
		if !slices.Contains(served, id) {
			changed = append(changed, l.restore(former[id])...)
		}
	}
	return changed
}

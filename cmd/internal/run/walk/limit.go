package walk

import (
	"context"
	"fmt"
	"sync"

	"github.com/settle-cm/settle/model"
)

const tooMany = "the run has too many removals"

// limit is the result of checking the removals against the manifest's `prune.max`.
type limit struct {
	counting sync.Once
	excess   string // the error message if the limit is exceeded, or ""
	failedID string // id of the removal that reports the error
}

// isOverLimit reports whether the run has more removals than `prune.max` allows. The first call counts them, and happens
// before anything is removed.
func (w *Walk) isOverLimit(ctx context.Context, ask model.Ask) bool {
	w.pruning.limit.counting.Do(func() { w.pruning.limit.excess = w.describeExcess(ctx, ask) })
	return w.pruning.limit.excess != ""
}

func (w *Walk) describeExcess(ctx context.Context, ask model.Ask) string {
	most := w.whole.MaxRemovals
	if most == nil || w.pruning.records.Options.Confirmed || len(w.pruning.removals) <= *most {
		return ""
	}
	due := map[model.CreationKey]bool{}
	for _, r := range w.pruning.removals {
		if !r.countsForLimit() {
			continue
		}
		if !r.mayAct(ctx, ask) {
			continue
		}
		key := r.orphan.Key()
		if key.Kind == model.ObjectUnit { // stopping and disabling a unit count as one removal
			key.Part = model.Whole
		}
		due[key] = true
	}
	if len(due) <= *most {
		return ""
	}
	const format = "the run would remove %s, and prune has max: %d; plan --prune shows them, and --prune confirms that"
	return fmt.Sprintf(format, model.CountNoun(len(due), "object"), *most)
}

// countsForLimit reports whether r counts towards `prune.max`. An account counts once, together with its memberships and
// its expiry.
func (r *removal) countsForLimit() bool {
	switch {
	case r.isPurge(), r.orphan.Part == model.PartParent, r.orphan.GoesWithAccount:
		return false
	case r.isAccountExpiry():
		return r.walk.removalOf(r.orphan) == nil
	}
	return true
}

// mayAct reports whether removal r is expected to make a change. A removal whose Check fails now counts too, because it may
// succeed after the others, as with a daemon's account.
func (r *removal) mayAct(ctx context.Context, asking model.Ask) bool {
	spec, ask := model.Spec(r), r.askBefore(asking)
	if r.isAccountExpiry() { // bypass checkAccountExpiry, which calls isOverLimit
		spec = r.typeSpec
		ask.Planned.Departure = &model.Departure{}
	}
	d, err := probe(ctx, spec, ask)
	return d.Act || err != nil
}

package walk

import (
	"context"
	"fmt"
	"sync"

	"github.com/settle-cm/settle/model"
)

const tooMany = "the run has too many removals"

// limit is the answer to max under prune.
type limit struct {
	counting sync.Once
	excess   string // why no removal acts, or ""
	blamed   string // the id of the removal that has failed for it
}

// isOverLimit reports whether the run has more removals than its manifest allows. The first call counts them, and
// comes before any removal has acted.
func (w *Walk) isOverLimit(ctx context.Context, ask model.Ask) bool {
	w.limit.counting.Do(func() { w.limit.excess = w.describeExcess(ctx, ask) })
	return w.limit.excess != ""
}

func (w *Walk) describeExcess(ctx context.Context, ask model.Ask) string {
	most := w.whole.MaxRemovals
	if most == nil || w.records.Options.Confirmed || len(w.removals) <= *most {
		return ""
	}
	due := map[model.CreationKey]bool{}
	for _, r := range w.removals {
		if !r.countsForLimit() {
			continue
		}
		if !r.mayAct(ctx, ask) {
			continue
		}
		key := r.left.Key()
		if key.Kind == model.ObjectUnit { // stopped and disabled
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

// countsForLimit reports whether a removal counts. An account counts once, with its memberships and its closing.
func (r *removal) countsForLimit() bool {
	switch {
	case r.isPurge(), r.left.Part == model.PartParent, r.left.GoesWithAccount:
		return false
	case r.isClosing():
		return r.walk.removalOf(r.left) == nil
	}
	return true
}

// mayAct reports whether a removal is going to act. A removal that fails now may act after the others, as that of a
// daemon's account does.
func (r *removal) mayAct(ctx context.Context, asking model.Ask) bool {
	spec, ask := model.Spec(r), r.askBefore(asking)
	if r.isClosing() { // checkClosing asks for the limit
		spec = r.ofType
		ask.Departure = &model.Departure{}
	}
	d, err := probe(ctx, spec, ask)
	return d.Act || err != nil
}

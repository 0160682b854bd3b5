package walk

import (
	"context"
	"fmt"
	"sync"

	"github.com/settle-cm/settle/model"
)

const tooMany = "the run has too many removals"

// limit holds the answer to max under prune.
type limit struct {
	counting sync.Once
	excess   string // why no removal acts, or ""
	blamed   string // the id of the removal that has failed for it
}

// isOverLimit reports whether the run has more removals than its manifest allows. The first call comes before any has acted.
func (w *Walk) isOverLimit(ctx context.Context, ask model.Ask) bool {
	w.counting.Do(func() {
		most := w.Records.Options.Whole.MaxRemovals
		if most == nil || w.Records.Options.Confirmed || len(w.removals) <= *most {
			return
		}
		due := map[model.CreationKey]bool{}
		for _, r := range w.removals {
			if !w.counts(r) || !w.isDue(ctx, ask, r) {
				continue
			}
			key := r.Of.Key()
			if key.Kind == model.ObjectUnit { // stopped and disabled
				key.Part = model.Whole
			}
			due[key] = true
		}
		if len(due) > *most {
			w.excess = fmt.Sprintf("the run would remove %s, and prune has max: %d; plan --prune shows them, and --prune confirms that", model.CountNoun(len(due), "object"), *most)
		}
	})
	return w.excess != ""
}

// counts reports whether a removal counts for the limit. An account counts once, with its memberships and its closing.
func (w *Walk) counts(r *removal) bool {
	switch {
	case r.Of == nil, r.Of.Part == model.PartParent, r.Of.GoesWithAccount:
		return false
	case r.Closes:
		return w.RemovalOf(r.Of) == nil
	}
	return true
}

// isDue reports whether a removal is going to act. One that fails now may act after the others, as that of a daemon's account does.
func (w *Walk) isDue(ctx context.Context, ask model.Ask, r *removal) bool {
	check, early := r.Check, r.askEarly(ask)
	if r.Closes { // its own Check asks for the limit
		check, early.Departure = r.Spec.Check, &model.Departure{}
	}
	d, err := check(ctx, early)
	return d.Act || err != nil
}

// holdOverLimit reports whether a due removal has to wait for --prune. It then replaces the result: the first one fails.
func (w *Walk) holdOverLimit(ctx context.Context, ask model.Ask, o *model.Result) bool {
	if !w.isOverLimit(ctx, ask) {
		return false
	}
	*o = model.Result{ID: o.ID, Status: model.Skipped, RootCause: w.blamed, Reason: tooMany}
	o.Keep = tooMany
	if w.blamed == "" {
		w.blamed, o.Status, o.Reason = o.ID, model.Failed, w.excess
	}
	return true
}

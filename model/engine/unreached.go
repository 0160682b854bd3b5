package engine

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// blocked returns the first upstream resource, in the order of the edges, whose end
// makes this one be skipped.
func (w *walk) blocked(n int) (cause int, ok bool) {
	for _, e := range w.m.Resources[n].Upstream {
		if w.results[e.On].Blocks() {
			return e.On, true
		}
	}
	return 0, false
}

func (w *walk) skip(n, cause int) {
	w.inherit(n) // for the next owner of its objects
	root := cause
	if w.nodes[cause].root >= 0 {
		root = w.nodes[cause].root
	}
	w.nodes[n].root = root
	o := w.results[n]
	o.Status = model.Skipped
	o.RootCause = w.results[root].ID
	o.Reason = o.RootCause + " " + describeEnd(w.results[root].Status)
	w.end(n, o)
}

// endOff ends a resource that is off: it is not checked and refreshes no
// subscriber. Its owed refreshes stay owed, because no record settles them.
func (w *walk) endOff(n int) {
	w.inherit(n)
	o := w.results[n]
	o.Status, o.Reason = model.Stable, w.m.Resources[n].Off
	o.Causes = []model.Cause{{Kind: model.CauseOff}}
	w.end(n, o)
}

// describeEnd says how the cause of a skip ended.
func describeEnd(s model.Status) string {
	switch s {
	case model.Deferred:
		return "was deferred"
	case model.Shutdown:
		return "was shut down"
	case model.Interrupted:
		return "was interrupted"
	}
	return "failed"
}

// explainNotReached gives every resource that was not reached its reason.
func (w *walk) explainNotReached(ctx context.Context) {
	reason := "the run stopped after a failure (fail_fast)"
	switch {
	case w.err != nil:
		reason = "the run stopped: its state cannot be saved"
	case w.stop != nil:
		reason = "the run stopped: the plan no longer holds"
	case ctx.Err() != nil:
		reason = context.Cause(ctx).Error()
	}
	for n := range w.results {
		if w.results[n].Status == model.NotReached {
			w.results[n].Reason = reason
		}
	}
}

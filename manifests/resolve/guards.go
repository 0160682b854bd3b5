package resolve

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// refuseUndecidedRefreshes refuses each subscribed or notified resource that has a guard and no `on_refresh`. Neither value is a
// safe default: `run` ignores a guard that protects the resource, and `check` lets a guard discard the refresh.
func refuseUndecidedRefreshes(in entry.Entries, sink *entry.Sink) {
	for _, n := range slices.Sorted(maps.Keys(in.UndecidedRefreshes)) {
		undecided, upstream := in.UndecidedRefreshes[n], in.Resources[n].Upstream
		message := "the resource has subscribe and a guard, so it needs on_refresh"
		if at := slices.IndexFunc(upstream, func(e model.Edge) bool { return e.Refresh }); at >= 0 {
			message = in.IDs[upstream[at].On] + " refreshes this resource, which has a guard, so it needs on_refresh"
		} else if !undecided.HasSubscribe {
			continue
		}
		subject := entry.Subject{ID: in.IDs[n], Property: undecided.Guard.Name}
		sink.Refuse(subject.Problem(undecided.Guard.Pos, message,
			"add on_refresh: check to let the guards decide after a refresh too, or on_refresh: run to ignore them then"))
	}
}

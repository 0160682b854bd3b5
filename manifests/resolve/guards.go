package resolve

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// refuseUndecidedRefreshes refuses each subscribed or notified command that has a guard and no `on_refresh`. Neither value is a
// safe default: `run` ignores a guard that protects the command, and `check` lets a guard discard the refresh.
func refuseUndecidedRefreshes(in entry.Entries, sink *entry.Sink) {
	for _, n := range slices.Sorted(maps.Keys(in.UndecidedCommands)) {
		command, upstream := in.UndecidedCommands[n], in.Resources[n].Upstream
		message := "the command has subscribe and a guard, so it needs on_refresh"
		if at := slices.IndexFunc(upstream, func(e model.Edge) bool { return e.Refresh }); at >= 0 {
			message = in.IDs[upstream[at].On] + " refreshes this command, which has a guard, so it needs on_refresh"
		} else if !command.HasSubscribe {
			continue
		}
		subject := entry.Subject{ID: in.IDs[n], Property: command.Guard.Name}
		sink.Refuse(subject.Problem(command.Guard.Pos, message,
			"add on_refresh: check to let the guards decide after a refresh too, or on_refresh: run to ignore them then"))
	}
}

package undo

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// WatchUnits records the declared units that do not run, before a package is installed. Its scripts may start and
// enable them, and the service then finds nothing to do. Each gets a step, so it goes back with its service.
func (c *Recorder) WatchUnits(ctx context.Context, walked *model.Manifest) error {
	if c == nil {
		return nil
	}
	for n := range walked.Resources {
		r := &walked.Resources[n]
		if r.Footprint.Switches == nil {
			continue
		}
		subjects := r.Footprint.Switches
		started, err := c.Reversers()[subjects[0].Reverser].Describe(ctx, subjects[0], "")
		if err != nil || !started.IsAbsent || started.Sum == "" { // the service reports a manager that does not answer
			continue
		}
		watched := model.Result{Status: statusWatched}
		watched.Reversal = &model.Reversal{Subjects: subjects}
		if _, err := c.Intend(ctx, walked, n, &watched); err != nil {
			return err
		}
	}
	return nil
}

// statusWatched is the status of a step of WatchUnits. No check has seen its change, so it has no sum.
const statusWatched = model.Skipped

package undo

import (
	"context"

	"github.com/settle-cm/settle/model"
)

// WatchUnits takes snapshots of the declared units that are not running, before a package is installed. The package's
// scripts may start and enable them, so that the service resource records no change itself. Each unit gets a step under its
// service's id, and is rolled back with that service.
func (c *Recorder) WatchUnits(ctx context.Context, walked *model.Manifest) error {
	if c == nil {
		return nil
	}
	for n := range walked.Resources {
		r := &walked.Resources[n]
		if r.Undo.Switches == nil {
			continue
		}
		subjects := r.Undo.Switches
		started, err := c.Reversers()[subjects[0].Reverser].Describe(ctx, subjects[0], "")
		if err != nil || !started.IsAbsent || started.Sum == "" { // the service resource reports service manager errors
			continue
		}
		watched := model.Result{
			Status:   statusWatched,
			Reversal: &model.Reversal{Targets: subjects},
		}
		if _, err := c.BeginStep(ctx, walked, n, &watched); err != nil {
			return err
		}
	}
	return nil
}

// statusWatched marks the steps that WatchUnits adds. They come from no Check, so they have no change fingerprint.
const statusWatched = model.Skipped

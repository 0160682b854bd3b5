package agent

import (
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

// stopLimit is how long a stopping agent may take to send its last reports.
const stopLimit = 5 * time.Second

// Stop publishes a final "stopped" status after ctx is canceled, unless the last status already was one.
func (a *Agent) Stop(ctx context.Context) {
	if s := a.newStatus(); !a.back {
		if err := a.finish(ctx, s); err != nil {
			a.Log.Error(err)
		}
	}
}

// Resend sends the status and pending reports if the last attempt failed. Otherwise a machine that started before its
// network was up would appear silent for a whole interval.
func (a *Agent) Resend(ctx context.Context) {
	if !a.unsent {
		return
	}
	if err := a.finish(ctx, a.newStatus()); err != nil {
		a.Log.Error(err)
	}
}

// noteReplacement handles a change of the agent's binary or configuration. A long-running agent marks successful releases
// as Restarting, so that they count as done only after the new agent reports. If the new agent would not start, any agent
// marks them Failed and returns 1.
func (a *Agent) noteReplacement(ctx context.Context, s *status.Status) (code int) {
	if a.Replaced == nil {
		return 0
	}
	replaced, err := a.Replaced(context.WithoutCancel(ctx))
	if err != nil {
		code = 1
		if !a.Listens { // a long-running agent logs this in its main loop
			a.Log.Error(err)
		}
	}
	for name, r := range s.Releases {
		switch {
		case r.State != status.OK && !r.IsOnlyUnmet():
		case err != nil:
			if r.Run != nil {
				r.Run.IsOnlyUnmet = false
			}
			r.State, r.Why, r.Good = status.Failed, shorten(err.Error()), time.Time{}
		case replaced && a.Listens:
			r.State = status.Restarting
		}
		s.Releases[name] = r
	}
	return code
}

// announce publishes that a run is starting. This lets a rollout distinguish a machine that the release took down from one
// that was already down.
func (a *Agent) announce(ctx context.Context, name string, r status.Release) {
	if a.back = false; a.Teller == nil {
		return
	}
	r.State, r.Why, r.Failure, r.More, r.Run = status.Applying, "", nil, 0, nil
	a.round.Releases[name] = r // overwritten when the run ends
	a.round.Seen = a.Now().UTC().Truncate(time.Second)
	a.Teller.Announce(ctx, a, a.round)
}

// errLeftRunning is returned if the agent stops and leaves settle running.
var errLeftRunning = errors.New("the agent was stopped during two runs in a row: this run continues without it")

// walkEnd is the result of Settle.Walk.
type walkEnd struct {
	code   int
	report *runner.Report
	err    error
}

// outlive calls walk, which runs settle, and leaves it running if ctx is canceled. Otherwise a release that restarts the
// agent would interrupt every run, and the restart would stay pending forever.
func outlive(ctx context.Context, walk func(context.Context) walkEnd) walkEnd {
	ended := make(chan walkEnd, 1)
	go func() { ended <- walk(context.WithoutCancel(ctx)) }()
	select {
	case end := <-ended:
		return end
	case <-ctx.Done():
		return walkEnd{err: errLeftRunning}
	}
}

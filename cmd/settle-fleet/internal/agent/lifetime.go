package agent

import (
	"context"
	"errors"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
)

// stopLimit is how long an agent that has to end may take for its last reports.
const stopLimit = 5 * time.Second

// Stop reports that the agent ends because ctx has, unless its last round has said so.
func (a *Agent) Stop(ctx context.Context) {
	if s := a.newStatus(); !a.back {
		if err := a.finish(ctx, s); err != nil {
			a.Log.Error(err)
		}
	}
}

// Resend sends the last status and the waiting reports if the server was away at the end of the
// round. Else a machine that started before its network would stay silent for an interval.
func (a *Agent) Resend(ctx context.Context) {
	if !a.unsent {
		return
	}
	if err := a.finish(ctx, a.newStatus()); err != nil {
		a.Log.Error(err)
	}
}

// noteReplacement keeps the releases of a round from counting as done when the agent was replaced:
// the new one has to report first. It returns 1 when that one would not start.
func (a *Agent) noteReplacement(ctx context.Context, s *status.Status) (code int) {
	if a.Replaced == nil {
		return 0
	}
	replaced, err := a.Replaced(context.WithoutCancel(ctx))
	if err != nil {
		code = 1
		if !a.Listens { // else its loop says so
			a.Log.Error(err)
		}
	}
	for name, r := range s.Releases {
		switch {
		case r.State != status.OK:
		case err != nil:
			r.State, r.Why, r.Good = status.Failed, shorten(err.Error()), time.Time{}
		case replaced && a.Listens:
			r.State = status.Restarting
		}
		s.Releases[name] = r
	}
	return code
}

// announce reports that a run begins. A rollout can then tell a machine that a release has taken
// down from one that was down before.
func (a *Agent) announce(ctx context.Context, name string, r status.Release) {
	if a.back = false; a.Teller == nil {
		return
	}
	r.State, r.Why, r.Failure, r.More, r.Run = status.Applying, "", nil, 0, nil
	a.round.Releases[name] = r // the end of the run replaces it
	a.round.Seen = a.Now().UTC().Truncate(time.Second)
	a.Teller.Announce(ctx, a, a.round)
}

// errLeftRunning is returned for a run that continues after the agent has ended.
var errLeftRunning = errors.New("the agent was stopped during two runs in a row: this run continues without it")

// walkEnd is the result of Settle.Walk.
type walkEnd struct {
	code   int
	report *runner.Report
	err    error
}

// outlive starts a run that the end of ctx does not interrupt. A release that restarts the agent
// would else interrupt every run, and owe that restart for ever.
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

package operator

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/remote/client"
	"github.com/settle-cm/settle/cmd/internal/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/remote/rollout"
	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/model"
)

// keepLastRollout narrows an undo to the hosts that the last rollout has changed. The others would lose an earlier run.
func (c *Command) keepLastRollout(ctx context.Context, r *rollout.Run) *exit.Refusal {
	if !c.UndoesLast || len(r.Hosts) < 2 {
		return nil
	}
	plans := c.planUndo(ctx, r)
	if !slices.ContainsFunc(plans, func(o runinfo.HostRun) bool { return o.State.Dir != "" }) { // to leave one out would not help
		return exit.Refuse(max(plans[0].ExitCode, exit.Failed), "no host was changed: %s: %s", plans[0].Host, plans[0].Error)
	}
	var last time.Time
	for n, o := range plans {
		hasNoRun := o.ExitCode == exit.Failed && o.State.Dir != "" // a state that cannot be read has another code
		switch {
		case o.Undo != nil && o.Undo.Rollout.After(last):
			last = o.Undo.Rollout
		case o.Undo == nil && !hasNoRun: // it may be the canary
			return exit.Refuse(max(o.ExitCode, exit.Failed), "no host was changed: settle cannot tell which rollout was the last without %s: %s; --limit '!%s' leaves it out", o.Host, o.Error, r.Hosts[n].ID)
		}
	}
	var kept []hosts.Host
	var names, left []string
	for n, h := range r.Hosts {
		if undo := plans[n].Undo; undo != nil && undo.Rollout.Equal(last) {
			kept, names = append(kept, h), append(names, h.Name)
		} else {
			left = append(left, h.ID)
		}
	}
	if len(kept) > 0 && len(left) > 0 {
		r.Hosts, c.names = kept, names
		_, _ = c.warn(model.Problems{{Pos: model.Pos{File: c.Payload.Path}, Note: true, Advice: model.Advice{ // a note refuses nothing
			Message:    "the undo leaves " + model.ListPaths(left) + " alone, where the last rollout has no run to take back",
			Suggestion: "to undo other runs there, give --limit " + strings.Join(left, ","),
		}}}, false)
	}
	return nil
}

// planUndo asks each host which run it would take back, and publishes nothing.
func (c *Command) planUndo(ctx context.Context, r *rollout.Run) []runinfo.HostRun {
	probe := &rollout.Run{Hosts: r.Hosts, Dialer: r.Dialer, Show: c.newUnheardShow(), Blank: r.Blank, Locate: r.Locate}
	r.Show = probe.Show // a question hides its progress
	probe.Prepare = func(ctx context.Context, h *hosts.Host, s *client.Session) (*wire.Request, client.Partner, error) {
		request, partner, err := r.Prepare(ctx, h, s)
		if err == nil {
			request.Args = append(slices.DeleteFunc(slices.Clone(request.Args), choosesSteps().MatchString), "--dry-run")
		}
		return request, partner, err
	}
	defer c.passSignals(ctx, probe)()
	probe.Start(ctx, rollout.Batches{})
	probe.Close()
	return probe.Outcomes
}

// choosesSteps matches the flags of an undo that do not change which run is the next.
var choosesSteps = model.Pattern(`^--(yes|dry-run|only)(=|$)`)

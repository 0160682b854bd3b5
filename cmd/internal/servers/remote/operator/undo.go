package operator

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/runinfo"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/client"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/hosts"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/rollout"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// keepLastRollout restricts an undo to the hosts that the last rollout changed. Other hosts would roll back an earlier run
// instead.
func (c *Command) keepLastRollout(ctx context.Context, r *rollout.Run) *exit.Refusal {
	if !c.UndoesLast || len(r.Hosts) < 2 {
		return nil
	}
	plans := c.planUndo(ctx, r)
	last, refused := findLastRollout(r.Hosts, plans)
	if refused != nil {
		return refused
	}
	isOfLast := func(o runinfo.HostRun) bool { return o.Undo != nil && o.Undo.Rollout.Equal(last) }
	// A host refuses if its run has only changed access. That must not stop the rollback of the other hosts.
	isChosen := func(o runinfo.HostRun) bool { return isOfLast(o) && o.Error == "" }
	if slices.ContainsFunc(c.Payload.Args, isOnlyFlag().MatchString) || !slices.ContainsFunc(plans, isChosen) {
		isChosen = isOfLast
	}
	var kept []hosts.Host
	var names, left []string
	var notes model.Problems
	note := func(advice model.Advice) {
		notes = append(notes, model.Problem{File: c.Payload.Path, Note: true, Advice: advice})
	}
	for n, h := range r.Hosts {
		switch {
		case isChosen(plans[n]):
			kept, names = append(kept, h), append(names, h.Name)
		case isOfLast(plans[n]):
			note(model.Advice{Message: "the undo leaves " + h.ID + " alone: " + plans[n].Error})
		default:
			left = append(left, h.ID)
		}
	}
	if len(left) > 0 {
		note(model.Advice{
			Message:    "the undo leaves " + model.ListPaths(left) + " alone, where the last rollout has no run to roll back",
			Suggestion: "to undo other runs there, give --limit " + shelltext.Quote(strings.Join(left, ",")),
		})
	}
	if len(kept) > 0 && len(notes) > 0 {
		r.Hosts, c.names = kept, names
		_, _ = c.warn(notes, false) // cannot fail when isStrict is false
	}
	return nil
}

// findLastRollout returns when the newest rollout began that a host can roll back. plans has a result of planUndo for each host.
// A start time comes from the clock of the controller that started the rollout, not from the hosts.
func findLastRollout(all []hosts.Host, plans []runinfo.HostRun) (time.Time, *exit.Refusal) {
	if !slices.ContainsFunc(plans, func(o runinfo.HostRun) bool { return o.State.Dir != "" }) { // all hosts failed, so do not suggest --limit
		return time.Time{}, exit.Refuse(max(plans[0].ExitCode, exit.Failed), "no host was changed: %s: %s", plans[0].Host, plans[0].Error)
	}
	var last time.Time
	for n, o := range plans {
		hasNoRun := o.ExitCode == exit.Failed && o.State.Dir != "" // an unreadable state has a different exit code
		switch {
		case o.Undo != nil && o.Undo.Rollout.After(last):
			last = o.Undo.Rollout
		case o.Undo == nil && !hasNoRun: // this host may be the only one that the last rollout changed
			return time.Time{}, exit.Refuse(max(o.ExitCode, exit.Failed), "no host was changed: it is unknown which rollout was the last without %s: %s; --limit '!%s' leaves it out", o.Host, o.Error, all[n].ID)
		}
	}
	for _, o := range plans {
		if !o.RefusedRollout.IsZero() && !o.RefusedRollout.Before(last) { // the other hosts would take back that good rollout
			return time.Time{}, exit.Refuse(exit.Failed, "no host was changed: %s: %s, with --limit", o.Host, o.Error)
		}
	}
	return last, nil
}

// planUndo runs the undo with --dry-run on each host, to find which run it would roll back. It prints no reports.
func (c *Command) planUndo(ctx context.Context, r *rollout.Run) []runinfo.HostRun {
	probe := &rollout.Run{Hosts: r.Hosts, Dialer: r.Dialer, Show: c.newUnheardShow(), Blank: r.Blank, Locate: r.Locate}
	r.Show = probe.Show // so that a prompt hides the dry run's progress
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

// choosesSteps matches the undo flags that do not affect which run is rolled back.
var choosesSteps = model.Pattern(`^--(yes|dry-run|only)(=|$)`)

var isOnlyFlag = model.Pattern(`^--only(=|$)`)

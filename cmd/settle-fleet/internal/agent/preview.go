package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/config"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/machine"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/runner"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// planNow plans every release in force, or the one that the request names. It changes
// nothing but the answer in the status: the states of the releases stay those of the last run.
func (a *Agent) planNow(ctx context.Context, r status.Request) {
	s := a.newStatus()
	asked := &status.Asked{ID: r.ID, Op: r.Op, Plans: map[string]status.Plan{}}
	for _, followed := range a.Config.Releases {
		var plan *status.Plan
		switch r.Name {
		case "":
			plan = a.planInForce(ctx, followed.Name)
		case followed.Name:
			plan = a.planRelease(ctx, followed, r)
		}
		if plan != nil {
			fitDiffs(plan.Changes, min(r.DiffBytes, status.MaxDiffBytes)/len(a.Config.Releases))
			asked.Plans[followed.Name] = *plan
			asked.Exit = worse(asked.Exit, plan.Exit)
		}
	}
	s.Asked = asked
	a.openDesk(s, runner.ExitLater)
	if err := a.finish(ctx, s); err != nil {
		a.Log.Error(err)
	}
}

// planInForce plans the release of a name that is in force. It returns nil without one.
func (a *Agent) planInForce(ctx context.Context, name string) *status.Plan {
	inForce, err := a.State.InForce(name)
	if err != nil {
		return notPlanned(0, err)
	}
	if inForce == nil {
		return nil
	}
	return a.plan(ctx, name, inForce.Release.Version, inForce.Dir)
}

// planRelease plans a release that is not in force. The release has to pass every check of
// taking it up; then its bundle is unpacked beside the others, planned, and removed.
func (a *Agent) planRelease(ctx context.Context, followed config.Release, r status.Request) *status.Plan {
	src := a.Sources[followed.From]
	if src == nil {
		return notPlanned(r.Version, bus.ErrOffline)
	}
	looking, stop := context.WithTimeout(ctx, lookLimit)
	defer stop()
	signed, err := src.Release(looking, r.Name, r.Version)
	if err == nil && signed == nil {
		err = fmt.Errorf("release %s@%d is not on the server", r.Name, r.Version)
	}
	if err != nil {
		return notPlanned(r.Version, err)
	}
	inForce, err := a.State.InForce(r.Name)
	if err != nil {
		return notPlanned(r.Version, err)
	}
	candidate, err := a.accept(r.Name, r.Version, signed, inForce, false)
	if err != nil {
		return notPlanned(r.Version, fmt.Errorf("refused: %w", err))
	}
	if candidate == nil {
		return a.planInForce(ctx, r.Name)
	}
	a.prepare(ctx, src, candidate)
	var flags []string
	if !r.Guards {
		// Guards run as the agent's user, and no canary has tried this release yet.
		flags = append(flags, "--no-guards")
	}
	var plan *status.Plan
	err = a.State.TryOut(ctx, *candidate, func(dir string) { plan = a.plan(ctx, r.Name, r.Version, dir, flags...) })
	if errors.Is(err, machine.ErrUnreachable) {
		return notPlanned(r.Version, err)
	}
	if err != nil {
		return notPlanned(r.Version, fmt.Errorf("refused: %w", err))
	}
	return plan
}

// notPlanned returns a plan that says why there is none.
func notPlanned(version int64, err error) *status.Plan {
	return &status.Plan{Version: version, Exit: 1, Why: shorten(err.Error())}
}

// plan has settle plan an unpacked bundle.
func (a *Agent) plan(ctx context.Context, name string, version int64, dir string, flags ...string) *status.Plan {
	m, err := a.manifest(dir)
	if err != nil {
		return notPlanned(version, err)
	}
	if current := a.State.CurrentDir(name); dir != current {
		m.Preview, m.Current = dir, current
	}
	code, report, err := a.Settle.Walk(ctx, "plan", m, filepath.Join(a.State.Dir, "releases", name, "plan.json"), append(flags, "--quiet")...)
	switch {
	case err != nil:
		return notPlanned(version, err)
	case report == nil:
		return &status.Plan{Version: version, Exit: max(code, 1), Why: fmt.Sprintf("settle plan exited with %d", code)}
	}
	plan := &status.Plan{Version: version, Exit: code, Why: shorten(report.Error), Kinds: map[string]int{}}
	if len(report.Problems) > 0 {
		plan.Why = failures(report)[0]
	}
	// A status has 4 KiB, and the releases and labels need their part of it.
	room := status.MaxText / 2 / len(a.Config.Releases)
	for i := range report.Resources {
		change, acts := changeOf(&report.Resources[i])
		if !acts {
			continue
		}
		plan.Kinds[change.Kind]++
		if room -= len(change.String()) + len(`{"id":"","kind":"","reason":""},`); room < 0 {
			plan.More++
			continue
		}
		plan.Changes = append(plan.Changes, change)
	}
	return plan
}

// changeOf returns the change that a resource of a plan would make, and whether it would
// make one.
func changeOf(o *runner.Outcome) (status.Change, bool) {
	kinds := map[string]string{"would_refresh": "refresh", "may_run": "may run", "failed": "failed", "would_run": "run"}
	kind, acts := kinds[o.Status]
	if o.Status == "would_run" && slices.Contains([]string{"create", "change", "remove"}, o.Action) {
		kind = o.Action
	}
	return status.Change{ID: o.ID, Kind: kind, Diff: o.DiffLines, Reason: cmp.Or(shorten(o.Reason), "no reason given")}, acts
}

// fitDiffs cuts the diffs of changes to so many bytes in all. Short diffs leave their share to long ones.
func fitDiffs(changes []status.Change, room int) {
	size := func(lines ...string) int {
		text, _ := json.Marshal(lines) // strings only
		return len(text)
	}
	var diffs []*[]string
	for i := range changes {
		if room <= 0 {
			changes[i].Diff = nil
		} else if len(changes[i].Diff) > 0 {
			diffs = append(diffs, &changes[i].Diff)
		}
	}
	slices.SortStableFunc(diffs, func(a, b *[]string) int { return len(*a) - len(*b) })
	for i, diff := range diffs {
		share := room / (len(diffs) - i)
		for n, line := range *diff {
			if share -= size(line); share < 0 {
				*diff = append((*diff)[:n], fmt.Sprintf("… %s more: plan fewer machines to see more", model.CountNoun(len(*diff)-n, "line")))
				break
			}
		}
		room -= size(*diff...)
	}
}

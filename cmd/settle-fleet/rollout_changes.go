package main

import (
	"context"
	"fmt"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
)

// rolloutStatus counts the machines of a rollout anew. It needs no controller that runs.
type rolloutStatus struct {
	Name string `arg:"" help:"The release name."`
	fleetFlags
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"text or json."`
}

// runOver prints the counts and the causes of failures, as the controller does at its end.
func (c *rolloutStatus) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	r, _, err := needRollout(ctx, conn, c.Name, readRollout)
	if err != nil {
		return err
	}
	d := &driver{a: a, conn: conn, rollout: r}
	machines, err := d.machines(ctx)
	if err != nil {
		return err
	}
	t := rollout.Count(r, machines, time.Time{}, time.Now())
	groups := rollout.GroupFailures(failuresOf(r, machines))
	if c.Output == "json" {
		return printJSON(a.out, map[string]any{"rollout": r, "machines": t, "failures": groups})
	}
	if err := a.printf("%s\n", describeRollout(conn, r, t)); err != nil {
		return err
	}
	for _, group := range groups {
		if err := a.printf("%s: %s\n", machineCount(group.Machines), group.Reason); err != nil {
			return err
		}
	}
	return nil
}

// rolloutReader returns the rollout of a name and its revision, nil for none.
type rolloutReader func(ctx context.Context, conn *bus.Conn, name string) (*release.Rollout, uint64, error)

// needRollout returns the rollout of a name, which has to be there.
func needRollout(ctx context.Context, conn *bus.Conn, name string, read rolloutReader) (*release.Rollout, uint64, error) {
	if err := release.CheckName("name", name); err != nil {
		return nil, 0, exitWith(exitUsage, err)
	}
	r, revision, err := read(ctx, conn, name)
	if err == nil && r == nil {
		err = exitWith(exitUnreadable, fmt.Errorf("nothing was rolled out as %s yet", name))
	}
	return r, revision, err
}

// changeFlags belong to the commands that change a rollout.
type changeFlags struct {
	Name string `arg:"" help:"The release name."`
	fleetFlags
	signFlags
}

// change writes a rollout that is running or paused in another state.
func (c *changeFlags) change(ctx context.Context, a *app, conn *bus.Conn, change func(*release.Rollout)) (*driver, error) {
	r, revision, err := needRollout(ctx, conn, c.Name, c.readTrustedRollout)
	if err == nil && r.State != release.Running && r.State != release.Paused {
		err = exitWith(exitUsage, fmt.Errorf("%s@%d is %s: there is no rollout to change", r.Name, r.Version, r.State))
	}
	if err != nil {
		return nil, err
	}
	next := *r
	next.N, next.By = numberAfter(r.N), controller()
	change(&next)
	d := &driver{a: a, conn: conn, sign: &c.signFlags, rollout: r, revision: revision}
	return d, d.write(ctx, &next)
}

// rolloutPause holds a rollout between two waves. Machines that have the release keep it.
type rolloutPause struct{ changeFlags }

func (c *rolloutPause) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	d, err := c.change(ctx, a, conn, func(r *release.Rollout) { r.State = release.Paused })
	if err != nil {
		return err
	}
	return a.printf("%s is paused in wave %d\n", d.name(), d.rollout.Wave)
}

// rolloutAbort ends a rollout for good. The next one begins with a new number, so that no
// machine confuses the two.
type rolloutAbort struct {
	changeFlags
	Revert bool `help:"Machines that have the release go back to the previous one. The release must allow it."`
}

func (c *rolloutAbort) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	d, err := c.change(ctx, a, conn, func(r *release.Rollout) {
		r.State, r.Halted, r.Revert = release.Aborted, "aborted by "+controller(), c.Revert || r.Revert
	})
	if err != nil {
		return err
	}
	return a.printf("%s is aborted in wave %d: no more machines get this release\n", d.name(), d.rollout.Wave)
}

// rolloutResume takes over from a controller that has ended. All that it needs to know is
// in the signed rollout and the statuses.
type rolloutResume struct{ changeFlags }

// runOver writes its own name into the rollout first. A controller that still works sees
// that and ends.
func (c *rolloutResume) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	d, err := c.change(ctx, a, conn, func(r *release.Rollout) { r.State = release.Running })
	if err != nil {
		return err
	}
	return d.drive(ctx)
}

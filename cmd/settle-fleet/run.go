package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/alecthomas/kong"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/status"
	"github.com/settle-cm/settle/model"
)

// runCommand asks machines to do now what they would do at their next interval anyway. It
// carries no command, so a stolen operator key cannot run anything that was not signed.
type runCommand struct {
	Selector string `arg:"" optional:"" help:"${selector}"`
	fleetFlags
	Plan   bool     `help:"Only plan: show what a run would do."`
	Spread string   `default:"0s" placeholder:"TIME" help:"Spread the starts over this time. Default: 0s."`
	Wait   waitFlag `default:"10m" placeholder:"TIME" help:"How long to wait for the results; 0s does not wait. Default, also without TIME: 10m."`
	sumFlags
}

// waitFlag is a time that may be left out.
type waitFlag string

// Decode takes the next word only if it is a time: it may be the selector. kong calls it.
func (w *waitFlag) Decode(ctx *kong.DecodeContext) error {
	*w = waitFlag(ctx.Value.Default)
	next := ctx.Scan.Peek()
	if _, err := model.ParseDuration(next.String()); err == nil || next.Type == kong.FlagValueToken {
		*w = waitFlag(ctx.Scan.Pop().String())
	}
	return nil
}

// Validate refuses what no machine could do. kong calls it.
func (c *runCommand) Validate() error {
	if _, err := release.ParseSelector(c.Selector); err != nil {
		return err
	}
	_, waitErr := model.ParseDuration(string(c.Wait))
	if _, err := model.ParseDuration(c.Spread); err != nil || waitErr != nil {
		return errors.New("--wait and --spread take a time such as 30s")
	}
	return c.fleetFlags.Validate()
}

// runOver first reads which machines there are: without the list a silent machine could
// not be named.
func (c *runCommand) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	selector, err := release.ParseSelector(c.Selector)
	if err != nil {
		return exitWith(exitUsage, err)
	}
	wait, err := model.ParseDuration(string(c.Wait))
	if err != nil {
		return exitWith(exitUsage, err)
	}
	known, _, err := readMachineStatuses(ctx, conn)
	if err != nil {
		return err
	}
	if err := needMatch(c.Selector, known); err != nil {
		return err
	}
	r := newRequest(conn, status.Request{Op: status.OpRun, Selector: c.Selector, Spread: c.Spread, LiftHold: !c.Plan})
	if c.Plan {
		r.Op = status.OpPlan
	}
	for _, m := range known {
		if selector.Matches(m.Machine, m.Labels) {
			r.expect(&m)
		}
	}
	if err := r.do(ctx, wait); err != nil {
		return err
	}
	return c.print(a, r.sum(wait > 0))
}

// preview asks every machine that a rollout would reach what the release would change there.
// It opens nothing, so it needs no key.
func (c *rolloutStart) preview(ctx context.Context, a *app, conn *bus.Conn, name string, version int64) error {
	wait, err := model.ParseDuration(c.Wait)
	if err != nil {
		return exitWith(exitUsage, fmt.Errorf("--wait %q is not a time such as 15m", c.Wait))
	}
	selector, err := release.ParseSelector(c.To)
	if err != nil {
		return exitWith(exitUsage, err)
	}
	if _, err := publishedRelease(ctx, a, conn, c.Signers, name, version); err != nil {
		return err
	}
	known, _, err := readMachineStatuses(ctx, conn)
	if err == nil {
		err = needMatch(c.To, known)
	}
	if err != nil {
		return err
	}
	r := newRequest(conn, status.Request{Op: status.OpPlan, Selector: c.To, Name: name, Version: version, Guards: c.Guards})
	for _, m := range known {
		if _, follows := m.Releases[name]; follows && selector.Matches(m.Machine, m.Labels) {
			r.expect(&m)
		}
	}
	r.Spread = rollout.SpreadOver(len(r.expected))
	if err := r.do(ctx, wait); err != nil {
		return err
	}
	return c.print(a, r.sum(true))
}

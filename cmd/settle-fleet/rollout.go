package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
)

// rolloutCommand is a group of commands. Without the name of one it starts a rollout.
type rolloutCommand struct {
	Start  rolloutStart  `cmd:"" default:"withargs" help:"Roll out a release in waves. The command runs until the rollout is complete or stops."`
	Status rolloutStatus `cmd:"" help:"Show the progress of a rollout."`
	Pause  rolloutPause  `cmd:"" help:"Start no further wave until resume."`
	Resume rolloutResume `cmd:"" help:"Continue a rollout that was paused, or whose controller ended."`
	Abort  rolloutAbort  `cmd:"" help:"End a rollout. No further machine gets the release."`
}

// rolloutStart has the defaults of a careful rollout: one canary, and no failure is
// allowed.
type rolloutStart struct {
	Release string `arg:"" name:"name@version" help:"The published release."`
	fleetFlags
	signFlagsOptional
	Plan        bool     `help:"Plan the release on every machine without applying it, and show a summary."`
	Guards      bool     `help:"With --plan: run guards too. They are commands of a release that no machine has tried yet."`
	To          string   `placeholder:"SELECTOR" help:"Only these machines, selected as for settle-fleet machines. Default: all."`
	First       []string `placeholder:"NAME" help:"Machines of an extra first wave, which stops at its first failure."`
	Waves       []string `default:"1,10%,50%,100%" placeholder:"N|P%" help:"How many machines have the release after each wave. Default: 1,10%,50%,100%."`
	MaxFailures string   `default:"0" placeholder:"N|P%" help:"How many machines may fail, as a number or as a share of those that answered. Default: 0."`
	MinAnswers  int      `default:"1" help:"How many machines must answer before failures stop the rollout. Default: 1."`
	Wait        string   `default:"15m" placeholder:"TIME" help:"How long a wave may take. Default: 15m."`
	Soak        string   `default:"0s" placeholder:"TIME" help:"Wait this long after a machine has applied the release, then have it run again. Default: 0s."`
	Revert      bool     `help:"When the rollout stops, machines go back to the previous release. The release must allow it (publish --may-revert-to)."`
	sumFlags
}

// Validate refuses a rollout that could not be signed. kong calls it. A preview opens nothing,
// so it needs no key.
func (c *rolloutStart) Validate() error {
	if len(c.Sign) == 0 && !c.Plan {
		return errors.New("missing flags: --sign=KEY")
	}
	if c.Guards && !c.Plan {
		return errors.New("--guards belongs to --plan")
	}
	return c.fleetFlags.Validate()
}

// runOver checks everything that a machine would refuse before the first write. Then it
// drives the rollout in the foreground: a pipeline that is cancelled opens nothing more.
func (c *rolloutStart) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	name, version, err := parseRelease(c.Release)
	if err != nil {
		return exitWith(exitUsage, err)
	}
	if c.Plan {
		return c.preview(ctx, a, conn, name, version)
	}
	sign := &signFlags{c.Sign, c.Signers}
	last, revision, err := sign.readPredecessor(ctx, a, conn, name)
	if err != nil {
		return err
	}
	next, err := c.next(name, version, last)
	if err != nil {
		return err
	}
	known, _, err := readMachineStatuses(ctx, conn)
	if err != nil {
		return err
	}
	if err := c.checkRelease(ctx, a, conn, next, known); err != nil {
		return err
	}
	if err := c.checkSelectors(next, known); err != nil {
		return err
	}
	next.Waves = rollout.DropEmptyWaves(next, rolloutMachines(known, name))
	d := &driver{a: a, conn: conn, sign: sign, rollout: next, revision: revision}
	return d.drive(ctx)
}

// checkSelectors returns an error when --to or --first chooses no known machine: the rollout would
// wait for nobody, or skip the wave that is to halt it.
func (c *rolloutStart) checkSelectors(next *release.Rollout, known []machineStatus) error {
	for _, selector := range append([]string{c.To}, c.First...) {
		if err := needMatch(selector, known); err != nil {
			return err
		}
	}
	machines := rolloutMachines(known, next.Name)
	isCanary := func(m rollout.Machine) bool {
		return !m.Plans && next.Selects(m.Name, m.Labels) && next.IsFirst(m.Name, m.Labels)
	}
	if len(c.First) > 0 && len(machines) > 0 && !slices.ContainsFunc(machines, isCanary) {
		return exitWith(exitUsage, fmt.Errorf("no machine of --first would apply %s: name one that follows %s, has mode: apply, and is among those of --to", c.Release, next.Name))
	}
	return nil
}

// next returns the rollout before its first wave.
func (c *rolloutStart) next(name string, version int64, last *release.Rollout) (*release.Rollout, error) {
	next := &release.Rollout{
		Schema: release.RolloutSchema, Fleet: c.Fleet, N: 1, Name: name, Version: version, Selector: c.To, First: c.First,
		Salt: c.Release, Waves: c.Waves, MaxFailures: c.MaxFailures, MinAnswers: c.MinAnswers,
		Wait: c.Wait, Soak: c.Soak, State: release.Running, By: controller(), Revert: c.Revert,
	}
	if len(c.First) > 0 {
		next.Waves = append([]string{rollout.FirstWave}, c.Waves...)
	}
	if err := putBehind(next, last); err != nil {
		return nil, err
	}
	for _, selector := range append([]string{c.To}, c.First...) {
		if _, err := release.ParseSelector(selector); err != nil {
			return nil, exitWith(exitUsage, err)
		}
	}
	return next, exitWith(exitUsage, rollout.Check(next))
}

// checkRelease makes sure that the release is there, and that it may be reverted
// when that is asked for.
func (c *rolloutStart) checkRelease(ctx context.Context, a *app, conn *bus.Conn, next *release.Rollout, known []machineStatus) error {
	r, err := publishedRelease(ctx, a, conn, c.Signers, next.Name, next.Version)
	if err != nil {
		return err
	}
	warnOfUsedVersion(a, r, known)
	if c.Revert && next.Before == 0 {
		return exitWith(exitUsage, fmt.Errorf("--revert: no version of %s was released to all machines before %s: leave --revert out", next.Name, r))
	}
	if c.Revert && r.MayRevertTo != next.Before {
		return exitWith(exitUsage, fmt.Errorf("--revert: %s does not allow going back to version %d: publish it with --may-revert-to %d", r, next.Before, next.Before))
	}
	return nil
}

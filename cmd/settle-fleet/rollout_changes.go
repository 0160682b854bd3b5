package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
)

// rolloutStatus counts the machines of a rollout anew. It needs no controller that runs.
type rolloutStatus struct {
	Name string `arg:"" optional:"" help:"The release name. Default: every name that has a rollout."`
	fleetFlags
	Output string `short:"o" enum:"text,json" default:"text" placeholder:"FORMAT" help:"text or json."`
}

// progress is the status of one rollout as JSON.
type progress struct {
	Failures []rollout.Group  `json:"failures"`
	Machines rollout.Tally    `json:"machines"`
	Rollout  *release.Rollout `json:"rollout"`
	Delays   []rollout.Group  `json:"delays"`
}

// runOver prints the counts and the causes of failures, as the controller does at its end.
func (c *rolloutStatus) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	rollouts, err := c.rollouts(ctx, conn)
	if err != nil {
		return err
	}
	statuses, _, err := readMachineStatuses(ctx, conn)
	if err != nil {
		return err
	}
	var all []progress
	text := ""
	for _, r := range rollouts {
		machines := rolloutMachines(statuses, r.Name)
		t := rollout.Count(r, machines, time.Time{}, time.Now())
		all = append(all, progress{failuresOf(r, machines), t, r, delaysOf(r, t, machines)})
		text += describeRollout(conn, r, t) + "\n" + explainTally(r, t, machines)
		if r.State == release.Halted {
			text += nextStep(r, t) + "\n"
		}
	}
	switch {
	case c.Output != "json":
		return a.printf("%s", text)
	case c.Name != "":
		return printJSON(a.out, all[0])
	}
	return printJSON(a.out, map[string][]progress{"rollouts": all})
}

// rollouts returns the rollout of the name, or those of all names. There is at least one.
func (c *rolloutStatus) rollouts(ctx context.Context, conn *bus.Conn) (all []*release.Rollout, err error) {
	if c.Name != "" {
		r, _, err := needRollout(ctx, conn, c.Name, readRollout)
		return []*release.Rollout{r}, err
	}
	names, err := conn.Names(ctx)
	if err != nil {
		return nil, exitWith(exitUnreadable, err)
	}
	if all, err = readRollouts(ctx, conn, names); err == nil && len(all) == 0 {
		err = exitWith(exitUnreadable, fmt.Errorf("nothing was rolled out in fleet %s yet", conn.Fleet))
	}
	return all, err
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
		err = exitWith(exitUsage, fmt.Errorf("%s@%d is %s: there is no rollout to change; %s", r.Name, r.Version, r.State, insteadOfChange(r)))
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

// insteadOfChange says what can be done about a rollout that has ended.
func insteadOfChange(r *release.Rollout) string {
	var ways []string
	if r.State != release.Done {
		ways = append(ways, fmt.Sprintf("to try again, use settle-fleet rollout %s@%d", r.Name, r.Version))
	}
	if r.Before > 0 && r.Before != r.Version {
		ways = append(ways, fmt.Sprintf("to go back, use settle-fleet publish --renew %s@%d", r.Name, r.Before))
	}
	return cmp.Or(strings.Join(ways, "; "), "settle-fleet releases lists the releases")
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

package main

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/rollout"
)

// openCommand puts a release in force everywhere at once: the simplest rollout, for small
// fleets and for the first release of a name.
type openCommand struct {
	Release string `arg:"" name:"name@version" help:"The published release."`
	fleetFlags
	signFlags
}

// runOver writes a rollout that is done from the start. It refuses while another rollout
// goes on, because its waves would lose their meaning.
func (c *openCommand) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	name, version, err := parseRelease(c.Release)
	if err != nil {
		return exitWith(exitUsage, err)
	}
	published, err := publishedRelease(ctx, a, conn, c.Signers, name, version)
	if err != nil {
		return err
	}
	last, revision, err := c.readPredecessor(ctx, a, conn, name)
	if err != nil {
		return err
	}
	next := release.OpenAll(c.Fleet, name, version, 0, 1)
	next.By = controller()
	machines, _, err := readMachineStatuses(ctx, conn)
	if err != nil {
		return err
	}
	next.Spread = rollout.SpreadOver(len(machines)) // without it each machine waits for up to its fetch_spread
	if err := putBehind(next, last); err != nil {
		return err
	}
	if err := checkNotAhead(next, last, machines); err != nil {
		return err
	}
	signed, err := c.sign(ctx, release.RolloutNamespace, next.Encode())
	if err != nil {
		return err
	}
	if _, err := conn.PutRollout(ctx, name, signed, revision); err != nil {
		return exitWith(exitLater, err)
	}
	warnOfUsedVersion(a, published, machines)
	return a.printf("%s@%d is open to every machine of fleet %s\n", name, version, c.Fleet)
}

// checkNotAhead refuses to open an older version to machines that have taken the one of a stopped
// rollout: they would refuse it.
func checkNotAhead(next, last *release.Rollout, machines []machineStatus) error {
	if last == nil || last.Version <= next.Version || last.Revert {
		return nil
	}
	var ahead []string
	for _, m := range machines {
		if m.Releases[last.Name].Version == last.Version && last.IsOpen(m.Machine, m.Labels) {
			ahead = append(ahead, m.Machine)
		}
	}
	if len(ahead) == 0 {
		return nil
	}
	return exitWith(exitUsage, fmt.Errorf("%s@%d is older than %[1]s@%[3]d on %s, and would be refused there: to go back, use settle-fleet publish --renew %[1]s@%[2]d", next.Name, next.Version, last.Version, rollout.Names(ahead)))
}

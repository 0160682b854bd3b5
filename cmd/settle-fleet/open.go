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
	signed, err := c.sign(ctx, release.RolloutNamespace, next.Encode())
	if err != nil {
		return err
	}
	if _, err := conn.PutRollout(ctx, name, signed, revision); err != nil {
		return exitWith(exitLater, err)
	}
	if last != nil && last.Version > version && !last.Revert {
		a.log.Warn("machines that have a newer version keep it: publish the release again under a new version", "newer", fmt.Sprintf("%s@%d", name, last.Version))
	} else {
		warnOfUsedVersion(a, published, machines)
	}
	return a.printf("%s@%d is open to every machine of fleet %s\n", name, version, c.Fleet)
}

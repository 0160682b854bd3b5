package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
)

// retireCommand removes machines from the fleet. It takes exact names, because a mistaken pattern could remove every
// machine.
type retireCommand struct {
	Machines []string `arg:"" name:"machine" help:"The machines to retire."`
	fleetFlags
}

// runOver validates all names before it retires any machine.
func (c *retireCommand) runOver(ctx context.Context, a *app, conn *bus.Conn) error {
	known, _, err := readMachineStatuses(ctx, conn)
	if err != nil {
		return err
	}
	for _, name := range c.Machines {
		if err := release.CheckMachine(name); err != nil {
			return exitWith(exitUsage, err)
		}
		if err := needMatch(name, known); err != nil {
			return err
		}
	}
	for _, m := range known {
		if !slices.Contains(c.Machines, m.Machine) {
			continue
		}
		if err := conn.Retire(ctx, m.Machine); err != nil {
			return exitWith(exitUnwritten, err)
		}
		if !m.Silent {
			a.log.Warn(fmt.Sprintf("%s is not silent: if its agent still runs, it is listed again after its next round", m.Machine))
		}
		if err := a.printf("%s is retired from fleet %s\n", m.Machine, c.Fleet); err != nil {
			return err
		}
	}
	return a.printf("a retired machine can connect until you remove its line from the input of settle-fleet permissions, and reload the NATS server\n")
}

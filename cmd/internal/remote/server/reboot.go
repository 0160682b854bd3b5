package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/remote/wire"
	"github.com/settle-cm/settle/model"
)

// HasRun reports whether a command has run in the part of this apply that came before a reboot.
func (g *Guest) HasRun(id string) bool {
	return g.Earlier != nil && slices.ContainsFunc(g.Earlier.Changed, func(o model.ResourceReport) bool { return o.ID == id })
}

// WatchReboot tells the operator that a command is about to reboot the host. The function that it
// returns is for the end of the command. In edition 2 that function waits for the reboot, so that
// no later resource starts on a machine that is going down.
func (g *Guest) WatchReboot(id string, edition int) (ended func(ctx context.Context, isComing bool) error) {
	g.login.disarm() // the login has been confirmed, and the operator goes on after the boot
	g.link.Send(wire.Message{Reboot: &wire.Reboot{ID: id, Boot: g.boot, IsHeld: model.AwaitsReboots.In(edition)}})
	return func(ctx context.Context, isComing bool) (err error) {
		if isComing && model.AwaitsReboots.In(edition) && g.RebootTimeout > 0 {
			select {
			case <-ctx.Done():
			case <-time.After(g.RebootTimeout):
				isComing, err = false, fmt.Errorf("the host has not rebooted within %s (--reboot-timeout)", g.RebootTimeout)
			}
		}
		if !isComing {
			g.link.Send(wire.Message{Reboot: &wire.Reboot{}})
		}
		return err
	}
}

package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/wire"
	"github.com/settle-cm/settle/model"
)

// HasRun reports whether the resource id made a change in this apply before the host rebooted.
func (g *Guest) HasRun(id string) bool {
	return g.Earlier != nil && slices.ContainsFunc(g.Earlier.Changed, func(o model.ResourceReport) bool { return o.ID == id })
}

// WatchReboot notifies the controller that a command is about to reboot the host. Call ended when the command finishes.
// It waits for the reboot, so that no later resource starts during shutdown.
func (g *Guest) WatchReboot(id string) (ended func(ctx context.Context, isComing bool) error) {
	g.login.disarm() // the login is confirmed, and the controller resumes after the reboot
	g.link.Send(wire.Message{Reboot: &wire.Reboot{ID: id, Boot: g.boot}})
	return func(ctx context.Context, isComing bool) (err error) {
		if isComing && g.RebootTimeout > 0 {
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

package main

import (
	"context"
	"fmt"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/told"
	"github.com/settle-cm/settle/model"
)

// refuseOlderMachines returns an error if a machine that follows the named release runs a settle older than
// release.MinimumSettle. It needs statuses from NATS; with a directory, each machine rejects the release itself.
func refuseOlderMachines(ctx context.Context, target store, name string) error {
	conn, overNATS := target.(*bus.Conn)
	if !overNATS {
		return nil
	}
	machines, _, err := readMachineStatuses(ctx, conn)
	if err != nil {
		return err
	}
	var older []string
	for i := range machines {
		m := &machines[i]
		if _, follows := m.Releases[name]; follows && !release.SatisfiesSettle(m.Settle, release.MinimumSettle) {
			older = append(older, told.Line(fmt.Sprintf("%s (%s)", m.Machine, m.Settle)))
		}
	}
	if len(older) == 0 {
		return nil
	}
	return exitWith(exitInvalid, fmt.Errorf("the release needs settle %s, and these machines report an older version: %s; "+
		"upgrade settle on them, or retire them", release.MinimumSettle, model.ListPaths(older)))
}

package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/cmd/settle-fleet/internal/bus"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/release"
	"github.com/settle-cm/settle/cmd/settle-fleet/internal/told"
	"github.com/settle-cm/settle/model"
)

// readsEdition2 is the oldest settle that knows editions.
const readsEdition2 = ">=0.3"

// requireSettle raises the oldest settle that may apply a release to a minimum.
func requireSettle(r *release.Release, minimum string) {
	if !release.SatisfiesSettle(strings.TrimPrefix(r.Settle, ">="), minimum) {
		r.Settle = minimum
	}
}

// refuseOlderMachines returns an error while a machine that follows a release of edition 2 could not
// apply it. A directory has no statuses: its machines refuse the release themselves.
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
		if _, follows := m.Releases[name]; follows && !release.SatisfiesSettle(m.Settle, readsEdition2) {
			older = append(older, told.Line(fmt.Sprintf("%s (%s)", m.Machine, m.Settle)))
		}
	}
	if len(older) == 0 {
		return nil
	}
	return exitWith(exitInvalid, fmt.Errorf("edition 2 needs settle %s, and these machines report an older version: %s; "+
		"upgrade them with a release that has no edition, or retire them", readsEdition2, model.ListPaths(older)))
}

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

const (
	firstEdition = 1 // every settle reads it
	lastEdition  = 3 // the last key of readsEdition
)

// readsEdition has the oldest settle that knows an edition.
var readsEdition = map[int]string{2: ">=0.3", 3: ">=0.4"}

// requireSettle raises the oldest settle that may apply a release to a minimum.
func requireSettle(r *release.Release, minimum string) {
	if !release.SatisfiesSettle(strings.TrimPrefix(r.Settle, ">="), minimum) {
		r.Settle = minimum
	}
}

// refuseOlderMachines returns an error while a machine that follows a release of the edition could not
// apply it. A directory has no statuses: its machines refuse the release themselves.
func refuseOlderMachines(ctx context.Context, target store, name string, edition int) error {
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
		if _, follows := m.Releases[name]; follows && !release.SatisfiesSettle(m.Settle, readsEdition[edition]) {
			older = append(older, told.Line(fmt.Sprintf("%s (%s)", m.Machine, m.Settle)))
		}
	}
	if len(older) == 0 {
		return nil
	}
	return exitWith(exitInvalid, fmt.Errorf("edition %d needs settle %s, and these machines report an older version: %s; "+
		"upgrade them with a release of an earlier edition, or retire them", edition, readsEdition[edition], model.ListPaths(older)))
}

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
	firstEdition = 1 // the manifest edition that every settle version supports
	lastEdition  = 3 // the highest key in readsEdition
)

// readsEdition maps a manifest edition to the settle versions that support it.
var readsEdition = map[int]string{2: ">=0.3", 3: ">=0.4"}

// requireSettle raises the release's required settle version to at least minimum.
func requireSettle(r *release.Release, minimum string) {
	if !release.SatisfiesSettle(strings.TrimPrefix(r.Settle, ">="), minimum) {
		r.Settle = minimum
	}
}

// refuseOlderMachines returns an error if a machine that follows the named release runs a settle too old for the manifest
// edition. It needs statuses from NATS; with a directory, each machine rejects the release itself.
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

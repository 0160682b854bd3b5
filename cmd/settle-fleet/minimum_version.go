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

// The settle versions that apply a manifest by the same rules as this program. An older settle applies a manifest without
// `edition` by other rules, such as without undo.
const (
	minimumWithEdition    = ">=0.4"
	minimumWithoutEdition = ">=0.12"
)

// chooseMinimum returns the settle versions that may apply a manifest.
func chooseMinimum(declaresEdition bool) string {
	if declaresEdition {
		return minimumWithEdition
	}
	return minimumWithoutEdition
}

// requireSettle raises the release's required settle version to at least minimum.
func requireSettle(r *release.Release, minimum string) {
	if !release.SatisfiesSettle(strings.TrimPrefix(r.Settle, ">="), minimum) {
		r.Settle = minimum
	}
}

// refuseOlderMachines returns an error if a machine that follows the named release runs a settle older than minimum.
// It needs statuses from NATS; with a directory, each machine rejects the release itself.
func refuseOlderMachines(ctx context.Context, target store, name, minimum string) error {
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
		if _, follows := m.Releases[name]; follows && !release.SatisfiesSettle(m.Settle, minimum) {
			older = append(older, told.Line(fmt.Sprintf("%s (%s)", m.Machine, m.Settle)))
		}
	}
	if len(older) == 0 {
		return nil
	}
	subject, advice := "the manifest", "upgrade settle on them, or retire them"
	if minimum == minimumWithoutEdition {
		subject, advice = "a manifest without edition", "write edition: 3 in the manifest, or upgrade settle on them first"
	}
	return exitWith(exitInvalid, fmt.Errorf("%s needs settle %s, and these machines report an older version: %s; %s",
		subject, minimum, model.ListPaths(older), advice))
}

package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/units"
)

// Some units, such as postgresql.service, are oneshots that only group other units, called their parts. Such a unit stays
// active when its parts fail, so settle checks the parts too.

// partError reports that a unit grouped under the service (by PartOf=) has failed.
type partError struct{ part units.Unit }

func (e *partError) Error() string {
	if e.part.IsRunning() {
		return fmt.Sprintf("its part %s: %s", e.part.ID, explainDown(e.part))
	}
	return fmt.Sprintf("its part %s %s", e.part.ID, e.part.WhyNotRunning())
}

// blamePart records the failed sub-unit if err is a partError, so that the status command suggested by About names it. Any
// other error clears the record.
func (s *service) blamePart(err error) {
	failed, _ := errors.AsType[*partError](err)
	s.blamed.Store(failed)
}

// hasFailed reports whether a unit has failed, or is waiting for systemd to restart it.
func hasFailed(part units.Unit) bool { return part.Active == "failed" || part.Sub == "auto-restart" }

// showParts returns the state of a running unit's sub-units (Unit.Parts). It returns nil if there are none, or if the query
// fails.
func (m Manager) showParts(ctx context.Context, u units.Unit) []units.Unit {
	if u.Parts == "" || !u.IsRunning() {
		return nil
	}
	parts, _ := m.Show(ctx, showTimeout, strings.Fields(u.Parts)...)
	return parts
}

func (m Manager) listFailedParts(ctx context.Context, u units.Unit) []units.Unit {
	return slices.DeleteFunc(m.showParts(ctx, u), func(part units.Unit) bool { return !hasFailed(part) })
}

// judgeParts returns the built-in health check result for a unit that groups sub-units. It passes while any sub-unit works,
// so that one that has long been down does not mask regressions in the others. If any is down, Started stays zero, so a
// failed refresh does not count as recovered.
func judgeParts(id string, parts []units.Unit) model.Sign {
	var down []units.Unit
	var longest time.Duration
	isWorking := false
	for _, part := range parts {
		switch {
		case part.IsRunning() && explainDown(part) == nil:
			isWorking = true
			longest = max(longest, part.Up)
		case part.IsRunning() || hasFailed(part):
			down = append(down, part)
		}
	}
	sign := model.Sign{ID: id, IsYoung: longest < loopTime}
	switch {
	case len(down) > 0 && !isWorking:
		sign.Err = &partError{down[0]}
		sign.IsFinal = hasGivenUp(down[0])
	case len(down) == 0 && longest > 0:
		sign.Started = time.Now().Add(-longest)
	}
	return sign
}

// listPartsToStart returns the failed sub-units of a service with `ensure: running`. It skips sub-units that have their own
// resource.
func (s *service) listPartsToStart(ctx context.Context, m Manager, u units.Unit) []units.Unit {
	if s.ensure != "running" {
		return nil
	}
	return slices.DeleteFunc(m.listFailedParts(ctx, u), func(part units.Unit) bool {
		_, isDeclared := s.machine.declared.Load(part.ID)
		return isDeclared
	})
}

// addPartStarts adds a step for each failed sub-unit. startParts takes these steps.
func (w *work) addPartStarts(parts []units.Unit) {
	for _, part := range parts {
		w.add("start part", part.ID, (&partError{part}).Error(), part.ID+" "+part.State(), part.ID+" running")
	}
}

// startParts starts the failed sub-units of u, unless verb has just tried that. It returns a message for each sub-unit
// that stays down. That is an unmet difference and no failure, because the other sub-units may be all that dependents need.
func (r *run) startParts(ctx context.Context, verb string, u units.Unit) (unmet []string, err error) {
	down := r.service.listPartsToStart(ctx, r.manager, u)
	if count := len(down); count > 0 && verb != "start" && verb != "restart" {
		for _, part := range down {
			_, _ = r.manager.Do(ctx, r.stage, showTimeout, "reset-failed", part.ID) // lifts the limit on starts
			_, _ = r.do(ctx, step{verb: "start", unit: part.ID})                    // the next query shows a failure
		}
		err = r.watch(ctx, "start", u.Restarts)
		down = r.service.listPartsToStart(ctx, r.manager, u)
		r.changed = r.changed || len(down) < count
	}
	for _, part := range down {
		unmet = append(unmet, fmt.Sprintf("%s: see systemctl status %s", &partError{part}, part.ID))
	}
	return unmet, err
}

// verifyParts returns an error if a sub-unit that was running before a step has since failed.
func (r *run) verifyParts(ctx context.Context, verb string, before []units.Unit, after units.Unit) error {
	if len(before) == 0 {
		return nil
	}
	for _, part := range r.manager.listFailedParts(ctx, after) {
		hasRun := func(former units.Unit) bool { return former.ID == part.ID && former.IsRunning() }
		if slices.ContainsFunc(before, hasRun) {
			return fmt.Errorf("%s: %w", verb, &partError{part})
		}
	}
	return nil
}

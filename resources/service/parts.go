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

// An exited oneshot such as postgresql.service runs no program. It stays active when the units fail that do
// its work, so settle looks at these parts.

// partError says that a part of a unit has failed.
type partError struct{ part units.Unit }

func (e *partError) Error() string {
	if e.part.IsRunning() {
		return fmt.Sprintf("its part %s: %s", e.part.ID, explainDown(e.part))
	}
	return fmt.Sprintf("its part %s %s", e.part.ID, e.part.WhyNotRunning())
}

// blamePart makes the command of About show the part that an error is about. After any other error it shows the unit.
func (s *service) blamePart(err error) {
	failed, _ := errors.AsType[*partError](err)
	s.blamed.Store(failed)
}

// hasFailed is also true for a part that systemd is about to restart.
func hasFailed(part units.Unit) bool { return part.Active == "failed" || part.Sub == "auto-restart" }

// showParts returns the parts of a unit that counts as running. It starts no program for a unit without
// parts. A manager that does not answer says nothing about them.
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

// judgeParts returns the sign of a unit with parts. It passes while one of them works, so that a part that has long
// been down does not leave the others unguarded. With a part down it has no start, so a failed refresh counts as missed.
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

// noteFailedParts returns a note for each failed part of a unit that has to run. A declared part has its own resource.
func (s *service) noteFailedParts(ctx context.Context, m Manager, u units.Unit) (notes []string) {
	if s.ensure != "running" {
		return nil
	}
	for _, part := range m.listFailedParts(ctx, u) {
		if _, isDeclared := s.machine.declared.Load(part.ID); !isDeclared {
			notes = append(notes, fmt.Sprintf("%s: see systemctl status %s", &partError{part}, part.ID))
		}
	}
	return notes
}

// verifyParts returns an error for a part that ran before a step, and has failed since.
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

package supervisor

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/run/undo"
	"github.com/settle-cm/settle/model"
)

// oweRetries gives the `refreshonly` commands of the holds their refresh back, if this run is meant to try them again. A
// rollback does not restore a build, so nothing else would refresh them.
func (s *Supervisor) oweRetries(stored undo.Holds) error {
	retried := slices.Clone(s.rolledBack.retried)
	for _, found := range stored {
		if s.isRetried(found) {
			retried = append(retried, found)
		}
	}
	if len(retried) == 0 {
		return nil
	}
	isHeld := func(id string) bool {
		return slices.ContainsFunc(retried, func(h *undo.Hold) bool { return h.HasChange(id) })
	}
	var records []model.Record
	m := s.run.Project.Manifest
	for n := range m.Resources {
		r := &m.Resources[n]
		if r.Off != "" || !r.Footprint.IsRefreshOnly || !isHeld(r.ID()) {
			continue
		}
		publishers := listPublishers(m, r)
		if len(publishers) == 0 {
			publishers = []string{model.ByHand}
		}
		// A held publisher has been rolled back. If it still needs its change, it refreshes the command itself.
		if kept := slices.DeleteFunc(publishers, isHeld); len(kept) > 0 {
			records = append(records, model.Record{Kind: model.RecordOwed, ID: r.ID(), By: kept[0], Run: s.run.Report().Run})
		}
	}
	if len(records) == 0 {
		return nil
	}
	if s.run.Memory.Owe(records); s.run.Journal == nil {
		return nil
	}
	return s.run.Journal.Append(records, true)
}

// isRetried reports whether this run ends the stored hold found in order to try its change again.
func (s *Supervisor) isRetried(found *undo.Hold) bool {
	whole := s.run.Project.Whole
	if s.run.Again || found.IsRetriedBy(whole) || found.Cause != nil && !found.IsSticky && whole.Again > found.Cause.Again {
		return true
	}
	hasEnded := func(h *holdState) bool { return h.found == found && h.endReason != "" }
	return found.EndsByRelease() && slices.ContainsFunc(s.holds, hasEnded)
}

// listPublishers returns the ids of the resources in m to which r subscribes.
func listPublishers(m *model.Manifest, r *model.Resource) (ids []string) {
	for _, e := range r.Upstream {
		if e.Refresh {
			ids = append(ids, m.Resources[e.On].ID())
		}
	}
	return ids
}

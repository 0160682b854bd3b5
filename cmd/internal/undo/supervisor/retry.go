package supervisor

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/undo"
	"github.com/settle-cm/settle/model"
)

// oweRetries gives the `refreshonly` commands of the holds their refresh back, if this run is meant to try them again. A
// rollback does not restore a build, so nothing else would refresh them.
func (s *Supervisor) oweRetries(stored undo.Holds) error {
	isHeld, isRetried := map[string]bool{}, map[string]bool{}
	for _, hold := range slices.Concat(stored, s.rolledBack.retried) {
		for _, id := range hold.ListChanged() {
			isHeld[id] = true
			isRetried[id] = isRetried[id] || slices.Contains(s.rolledBack.retried, hold) || s.isRetried(hold, id)
		}
	}
	return s.oweRefreshes(s.run.Project.Manifest, isHeld, isRetried)
}

// oweUnheld is oweRetries for the resources that a rollback has restored without holding them.
func (s *Supervisor) oweUnheld(ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	isRestored := map[string]bool{}
	for _, id := range ids {
		isRestored[id] = true
	}
	return s.oweRefreshes(s.run.Project.Whole, isRestored, isRestored)
}

// oweRefreshes owes a refresh to each `refreshonly` command of m that is in isRetried. isHeld is for choosePublisher.
func (s *Supervisor) oweRefreshes(m *model.Manifest, isHeld, isRetried map[string]bool) error {
	var records []model.Record
	for n := range m.Resources {
		if r := &m.Resources[n]; r.IsRefreshOnly() && r.Off == nil && isRetried[r.ID()] {
			if by := choosePublisher(m, r, isHeld); by != "" {
				records = append(records, model.Record{Kind: model.RecordOwed, ID: r.ID(), By: by, Run: s.run.Report().Run})
			}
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

// isRetried reports whether this run takes the resource id out of the stored hold found, in order to try it again.
func (s *Supervisor) isRetried(found *undo.Hold, id string) bool {
	whole := s.run.Project.Whole
	if s.isAgainFor(found) || found.IsRetriedBy(whole) || found.Cause != nil && !found.IsSticky && whole.Again > found.Cause.Again {
		return true
	}
	hasLeft := func(h *holdState) bool { return h.found == found && (h.endReason != "" || !h.stored.HasChange(id)) }
	return found.EndsByRelease() && slices.ContainsFunc(s.holds, hasLeft)
}

// choosePublisher returns the publisher of the refresh that the command r gets back, or "" if it needs none. A held publisher
// has been rolled back, and refreshes r itself if it still needs its change. If r has a held publisher, only an
// `exec` that is not held is returned.
func choosePublisher(m *model.Manifest, r *model.Resource, isHeld map[string]bool) string {
	by := model.ByHand
	for _, e := range r.Upstream {
		switch publisher := &m.Resources[e.On]; {
		case !e.Refresh:
		case isHeld[publisher.ID()]:
			by = ""
		case publisher.Exec != nil:
			return publisher.ID()
		case by == model.ByHand:
			by = publisher.ID()
		}
	}
	return by
}

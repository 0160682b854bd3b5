package examine

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// addDeviations adds the ways in which a host can differ from the project even after a successful apply.
func (p *runHistory) addDeviations(h *health.Status, store journal.Store) {
	visit := identity.DecodeVisit(store.ReadVisit())
	h.DifferingFacts = visit.Differing
	if visit.Twin != "" && store.Named(visit.Twin).IsIdleSince(visit.TwinSince) {
		h.Twin = visit.Twin
	}
	h.Kept = p.listKept(store)
}

// listKept returns the orphaned firewall rules that the last apply did not remove, except those whose record was dropped
// since.
func (p *runHistory) listKept(store journal.Store) []model.LeftBehind {
	return slices.DeleteFunc(store.ReadKeptGates(), func(l model.LeftBehind) bool {
		return l.IsOfOther || !slices.ContainsFunc(p.snap.Memory().Creations, func(c *model.Creation) bool { return c.ID == l.ID })
	})
}

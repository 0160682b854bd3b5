package examine

import (
	"slices"

	"github.com/settle-cm/settle/cmd/internal/health"
	"github.com/settle-cm/settle/cmd/internal/run/identity"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// addDeviations adds where a host differs from the project, although its apply may have ended well.
func (p *past) addDeviations(h *health.Status, store journal.Store) {
	visit := identity.DecodeVisit(store.ReadVisit())
	h.DifferingFacts = visit.Differing
	if visit.Twin != "" && store.Named(visit.Twin).IsIdleSince(visit.TwinSince) {
		h.Twin = visit.Twin
	}
	h.Kept = p.listKept(store)
}

// listKept returns the firewall rules that the last apply has kept, without those that settle has forgotten since.
func (p *past) listKept(store journal.Store) []model.LeftBehind {
	return slices.DeleteFunc(store.ReadKeptGates(), func(l model.LeftBehind) bool {
		return l.IsOfOther || !slices.ContainsFunc(p.snap.Memory().Creations, func(c *model.Creation) bool { return c.ID == l.ID })
	})
}

package status

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/journal"
)

// listKept returns the firewall rules that the last apply has kept, without those that settle has forgotten since.
func (p *past) listKept(store journal.Store) []model.LeftBehind {
	return slices.DeleteFunc(store.ReadKeptGates(), func(l model.LeftBehind) bool {
		return !slices.ContainsFunc(p.snap.Memory().Creations, func(c *model.Creation) bool { return c.ID == l.ID })
	})
}

package prune

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
)

// isAdopted reports whether c records an object of a script type that existed before settle managed it.
func isAdopted(c *model.Creation) bool {
	return c.IsForeign() && c.Kind == program.KindOf(typeName(c.ID)) && c.Kind != model.ObjectUser
}

// reviewAdopted handles the record of a pre-existing object that no resource owns. It becomes an orphan if its resource
// seems to manage a different object now, such as a narrowed firewall rule. If the resource was simply deleted, the record
// is dropped, except with AutoPrune: the user expects such an object to go, so it has to be reported.
func (p *Records) reviewAdopted(c *model.Creation) *model.Creation {
	mover := p.declared()[c.ID]
	switch {
	case mover == nil && c.AutoPrune:
		return p.markOrphaned(c, &Leftover{})
	case mover == nil && p.unrecorded()[c.Kind]: // the resource may have been renamed
		return p.markOrphaned(c, &Leftover{})
	case mover == nil || mover.Prune.Keep:
		return Dropped(c)
	case len(mover.Objects.Claims) == 0: // it depends on an unread fact
		return c
	}
	return p.markOrphaned(c, &Leftover{HasMoved: true})
}

// listUnrecordedKinds returns the kinds of the declared objects that have no ownership record.
func listUnrecordedKinds(m *model.Manifest, creations []*model.Creation) map[string]bool {
	recorded := map[model.Object]bool{}
	for _, c := range creations {
		recorded[c.Object] = true
	}
	kinds := map[string]bool{}
	for i := range m.Resources {
		r := &m.Resources[i]
		for _, c := range r.Objects.Claims {
			if c.Relation == model.ClaimOwns && !recorded[c.Object] && !r.Prune.Keep {
				kinds[c.Kind] = true
			}
		}
	}
	return kinds
}

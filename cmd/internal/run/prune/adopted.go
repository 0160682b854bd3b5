package prune

import (
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/program"
)

// isAdopted reports whether a record is of an object that the program of a type has found.
func isAdopted(c *model.Creation) bool {
	return c.IsForeign() && c.Kind == program.KindOf(typeName(c.ID)) && c.Kind != model.ObjectUser
}

// reviewAdopted leaves an adopted object behind if its resource seems to have another identity by now, as
// a narrowed rule of a firewall has. If the resource has only left the manifest, there is nothing to say.
func (p *Records) reviewAdopted(c *model.Creation) *model.Creation {
	mover := p.declared()[c.ID]
	switch {
	case mover == nil && p.unrecorded()[c.Kind]: // it may have been renamed
		return p.leave(c, &Leftover{})
	case mover == nil || mover.Keep:
		return Dropped(c)
	case len(mover.Objects) == 0: // it waits for a fact
		return c
	}
	return p.leave(c, &Leftover{HasMoved: true})
}

// listUnrecordedKinds returns the kinds of the declared objects that have no record.
func listUnrecordedKinds(m *model.Manifest, creations []*model.Creation) map[string]bool {
	recorded := map[model.Object]bool{}
	for _, c := range creations {
		recorded[c.Object] = true
	}
	kinds := map[string]bool{}
	for i := range m.Resources {
		r := &m.Resources[i]
		for _, c := range r.Objects {
			if c.Role == model.RoleOwns && !recorded[c.Object] && !r.Keep {
				kinds[c.Kind] = true
			}
		}
	}
	return kinds
}

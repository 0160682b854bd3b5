package prune

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// own: true makes pruning treat an object that was found in place as one that settle has created. Its record
// has Creation.Own, and keeps Creation.Found, so that the object can be given back.

// own returns the record after a trace of a resource with own, or nil when the trace changes none. last may be nil.
func (l *Ledger) own(c model.Creation, how model.TraceKind, last *model.Creation, r *model.Resource) *model.Creation {
	if how == model.TraceFound && len(c.Proofs) == 0 { // a removal could not recognise the object, as that of an archive
		if last != nil {
			return nil
		}
		return l.review.ownedBy(c, r, l.walked)
	}
	isRestarted := last != nil && c.Kind == model.ObjectUnit // a start only repairs a unit that was found running
	if how != model.TraceCreated || isRestarted {
		c.Found = last == nil || last.Found
	}
	c.Own = true
	return l.review.ownedBy(c, r, l.walked)
}

// reviewOwn gives an object back when its resource has lost own. An object that settle has created keeps its record.
func (p *Records) reviewOwn(c *model.Creation, owner claimant) *model.Creation {
	if !c.Own {
		return c
	}
	r := cmp.Or(owner.resource, p.off()[c.ID])
	if r == nil || r.Own {
		return c
	}
	if c.Found && c.Kind != model.ObjectUnit { // the record of a unit is its baseline again
		return Dropped(c)
	}
	next := *c
	next.Own = false
	if r.Sensitive && isOfContent(c) { // only own allows its digest
		next.Proofs = nil
	}
	return &next
}

func isOfContent(c *model.Creation) bool {
	return c.Kind == model.ObjectPath && !model.IsPiece(c.Part) && !slices.Contains(c.Proofs, model.ProofOfDirectory)
}

// ListNewlyOwned returns the paths of the files and links that have own, and no record yet, by the id of their resource.
func (p *Records) ListNewlyOwned() map[string]string {
	paths := map[string]string{}
	for i := range p.Options.Whole.Resources {
		r := &p.Options.Whole.Resources[i]
		if !r.Own || r.Keep || r.Footprint.Directory {
			continue
		}
		for _, c := range r.Objects {
			if c.Part == model.PartAttributes && !p.prunable()[model.CreationKey{Object: c.Object}] {
				paths[r.ID()] = c.Name
			}
		}
	}
	return paths
}

// listPrunable returns the keys of the objects that settle has created or owns.
func (p *Records) listPrunable() map[model.CreationKey]bool {
	keys := make(map[model.CreationKey]bool, len(p.Creations))
	for _, c := range p.Creations {
		keys[c.Key()] = !c.IsForeign()
	}
	return keys
}

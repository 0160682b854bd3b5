package prune

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/model"
)

// `own: true` makes pruning treat a pre-existing object as if settle had created it. The record gets Creation.Own but keeps
// Creation.Found, so that ownership can be released later. Declared keys, memberships and allowing firewall rules are
// always recorded in this way.

// own returns the new record for a resource with `own: true`, or nil if the record is unchanged. last is the current
// record, or nil.
func (l *Ledger) own(c model.Creation, how model.TraceKind, last *model.Creation, r *model.Resource) *model.Creation {
	if how == model.TraceFound && len(c.Proofs) == 0 { // no fingerprint to verify a removal, as for an archive
		if last != nil {
			return nil
		}
		return l.review.ownedBy(c, r, l.walked)
	}
	isRestarted := last != nil && c.Kind == model.ObjectUnit // restarting a unit that was found running does not create it
	if how != model.TraceCreated || isRestarted {
		c.Found = last == nil || last.Found
	}
	c.Own = true
	return l.review.ownedBy(c, r, l.walked)
}

// reviewOwn releases an object whose resource no longer has `own: true`. An object that settle created keeps its record.
func (p *Records) reviewOwn(c *model.Creation, owner claimant) *model.Creation {
	if !c.Own || p.findAccess(c).IsOwnedByDefault() {
		return c
	}
	r := cmp.Or(owner.resource, p.off()[c.ID])
	if r == nil || r.Prune.Own {
		return c
	}
	if c.Found && c.Kind != model.ObjectUnit { // a unit's record is kept, as its baseline
		return Dropped(c)
	}
	next := *c
	next.Own = false
	if r.Sensitive && isOfContent(c) { // a sensitive file's digest is stored only with `own: true`
		next.Proofs = nil
	}
	return &next
}

func isOfContent(c *model.Creation) bool {
	return c.Kind == model.ObjectPath && !model.IsPiece(c.Part) && !slices.Contains(c.Proofs, model.ProofOfDirectory)
}

// ListNewlyOwned returns, by resource id, the files and symlinks that have `own: true` but are not yet recorded as owned.
func (p *Records) ListNewlyOwned(selected []model.Resource) map[string]string {
	paths := map[string]string{}
	for i := range selected {
		r := &selected[i]
		if !r.Prune.Own || r.Prune.Keep || r.IsDirectory() {
			continue
		}
		for _, c := range r.Objects.Claims {
			if c.Part == model.PartAttributes && !p.prunable()[model.CreationKey{Object: c.Object}] {
				paths[r.ID()] = c.Name
			}
		}
	}
	return paths
}

// listPrunable maps each record's key to whether settle created or owns the object.
func (p *Records) listPrunable() map[model.CreationKey]bool {
	keys := make(map[model.CreationKey]bool, len(p.Creations))
	for _, c := range p.Creations {
		keys[c.Key()] = !c.IsForeign()
	}
	return keys
}

package prune

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// follow returns the record after a trace, nil when it changes none, and the record before it.
func (l *Ledger) follow(acted *model.Resource, trace model.Trace) (next, last *model.Creation) {
	c := l.describe(acted, trace)
	last = l.records[c.Key()]
	recipient := l.findRecipient(acted, trace)
	how := trace.How
	if how == model.TraceChanged && l.isRespelled(c.Key()) {
		how = model.TraceCreated
	}
	switch {
	case last != nil && last.Keep: // only a review changes such a record
		return nil, last
	case how == model.TraceGone:
		return Dropped(&c), last
	case recipient.Keep, l.review.hasSecret(c.Name):
		return nil, last
	case recipient.Own:
		return l.own(c, how, last, recipient), last
	case !changesRecord(how, last):
		return nil, last
	case how == model.TraceChanged:
		c.Found, c.Own = last.Found, last.Own
	}
	return l.review.ownedBy(c, recipient, l.walked), last
}

// changesRecord reports whether a trace of an object that is there replaces its last record, which may be nil.
func changesRecord(how model.TraceKind, last *model.Creation) bool {
	if how == model.TraceSeen {
		return false
	}
	if last == nil {
		return how != model.TraceChanged // a change does not make an object settle's
	}
	if how == model.TraceFound && !last.Found { // a later run finds what settle has created
		return false
	}
	return !last.IsBaseline()
}

// describe returns the object of a trace as a record has it.
func (l *Ledger) describe(r *model.Resource, trace model.Trace) model.Creation {
	c := model.Creation{Object: trace.Object, Part: trace.Part, Found: trace.How == model.TraceFound}
	if !r.Removal { // whose part is a stored one
		c.Part = storedPart(c.Part, l.review.Options.Sum)
	}
	if trace.Proof != "" {
		c.Proofs = []string{trace.Proof}
	}
	return c
}

// findRecipient returns the resource that gets the record of a trace: the one that has acted, or for an
// object that a removal hands over, the one that declares it.
func (l *Ledger) findRecipient(acted *model.Resource, trace model.Trace) *model.Resource {
	if !acted.Removal || trace.How != model.TraceCreated {
		return acted
	}
	ownsObject := func(c model.Claim) bool { return c.Object == trace.Object && c.Role == model.RoleOwns }
	for i := range l.walked.Resources {
		if r := &l.walked.Resources[i]; slices.ContainsFunc(r.Objects, ownsObject) {
			return r
		}
	}
	return acted
}

// isRespelled reports whether settle has created an object that has a record only under another path.
func (l *Ledger) isRespelled(key model.CreationKey) bool {
	former := l.records[l.review.respelled[key]]
	return l.records[key] == nil && former != nil && !former.Found
}

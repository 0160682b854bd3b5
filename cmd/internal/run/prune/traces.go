package prune

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// applyTrace applies a resource's reported effect to the object's ownership record. It returns the new record, or nil if
// unchanged, and the previous record.
func (l *Ledger) applyTrace(acted *model.Resource, trace model.Trace) (next, last *model.Creation) {
	c := l.newRecord(acted, trace)
	last = l.records[c.Key()]
	recipient := l.findRecipient(acted, trace)
	c.ID, c.Ends = recipient.ID(), last != nil && last.Ends
	how := trace.How
	if how == model.TraceChanged && l.isRecordedUnderAlias(c.Key()) {
		how = model.TraceCreated
	}
	switch {
	case last != nil && last.Keep: // only Review changes a Keep record
		return nil, last
	case how == model.TraceGone:
		return Dropped(&c), last
	case recipient.Prune.Keep, l.review.wouldStoreSecret(&c):
		return nil, last
	case recipient.Prune.Own, l.review.findAccess(&c).IsOwnedByDefault():
		return l.own(c, how, last, recipient), last
	case last == nil && how != model.TraceCreated && l.review.isFoundAccess(&c, recipient):
		c.Found = true
	case !changesRecord(how, last):
		return nil, last
	case how == model.TraceChanged:
		c.Found, c.Own = last.Found, last.Own
	}
	return l.review.ownedBy(c, recipient, l.walked), last
}

// changesRecord reports whether an effect of kind how on an existing object replaces its record last, which may be nil.
func changesRecord(how model.TraceKind, last *model.Creation) bool {
	if how == model.TraceSeen {
		return false
	}
	if last == nil {
		return how != model.TraceChanged // changing an object does not make settle its owner
	}
	if how == model.TraceFound && !last.Found { // settle created it in an earlier run
		return false
	}
	return !last.IsBaseline()
}

// newRecord converts a trace to an ownership record without resource details.
func (l *Ledger) newRecord(r *model.Resource, trace model.Trace) model.Creation {
	c := model.Creation{Object: trace.Object, Part: trace.Part, Found: trace.How == model.TraceFound}
	if !r.Removal { // a removal's part is already in stored form
		c.Part = storedPart(c.Part, l.review.Options.Sum)
	}
	if trace.Proof != "" {
		c.Proofs = []string{trace.Proof}
	}
	return c
}

// findRecipient returns the resource that owns the record for trace. That is acted, unless a removal hands the object over
// to a resource that declares it.
func (l *Ledger) findRecipient(acted *model.Resource, trace model.Trace) *model.Resource {
	if !acted.Removal || trace.How != model.TraceCreated {
		return acted
	}
	ownsObject := func(c model.Claim) bool { return c.Object == trace.Object && c.Relation == model.ClaimOwns }
	for i := range l.walked.Resources {
		if r := &l.walked.Resources[i]; slices.ContainsFunc(r.Objects.Claims, ownsObject) {
			return r
		}
	}
	return acted
}

// isRecordedUnderAlias reports whether settle created the object, but recorded it under another path that is equal through a
// symlink.
func (l *Ledger) isRecordedUnderAlias(key model.CreationKey) bool {
	former := l.records[l.review.pathAliases[key]]
	return l.records[key] == nil && former != nil && !former.Found
}

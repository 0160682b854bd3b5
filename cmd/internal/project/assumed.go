package project

import (
	"context"

	"github.com/settle-cm/settle/manifests"
	"github.com/settle-cm/settle/model"
)

// HasAssumedFacts reports whether the manifest rests on usual values of facts, which ConfirmFacts has yet to compare.
func (l *Loaded) HasAssumedFacts() bool { return len(l.assumed) > 0 }

// ConfirmFacts reads the facts for which the load has used a usual value. If a fact has another value, or if mayRead is
// false, ConfirmFacts loads the manifest again without assumptions.
func (l *Loaded) ConfirmFacts(ctx context.Context, mayRead bool) {
	if l.Refused != nil {
		return
	}
	for _, fact := range l.assumed {
		if !mayRead || l.hasFurtherDependencies(fact) || !l.Facts.Confirm(ctx, fact.Fact, fact.Text) {
			l.Decode(ctx)
			return
		}
	}
	l.assumed = nil
	l.Source.Readings = l.Facts.Readings
}

// hasFurtherDependencies reports whether a fact depends on more than one resource, directly or not. A type vouches that the
// resource which its fact requires does not change the usual value. A dependency that the user adds might change it.
func (l *Loaded) hasFurtherDependencies(fact manifests.AssumedFact) bool {
	return len(fact.After) > 0 && len(model.Selection{Only: fact.After}.Select(l.Whole).Resources) > 1
}

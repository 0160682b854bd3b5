package project

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/project/declaredfacts"
	"github.com/settle-cm/settle/model"
)

// HasAssumedFacts reports whether the latest load used the usual value of a fact, and that value is not confirmed yet.
func (l *Loaded) HasAssumedFacts() bool { return len(l.assumed) > 0 }

// WithConfirmedFacts returns l without unread facts, if all of them were assumed and have now been read with the assumed
// value. Otherwise it returns nil, and the manifest needs a reload. planned is the plan of the resources that the facts
// require. These must all be stable, since only a reload discards the planned state that types cache.
func (l *Loaded) WithConfirmedFacts(facts declaredfacts.Facts, planned []model.Result) *Loaded {
	isUnstable := func(r model.Result) bool { return r.Status != model.Stable }
	if !l.HasAssumedFacts() || len(facts.Unread) != len(l.assumed) || slices.ContainsFunc(planned, isUnstable) {
		return nil
	}
	for id, assumed := range l.assumed {
		reading, isRead := facts.Readings[id]
		if !isRead || reading.Err != nil || strings.TrimSuffix(reading.Text, "\n") != assumed {
			return nil
		}
	}
	next := *l
	facts.Unread = nil
	next.assumed, next.FactsAtLoad, next.Source.Readings = nil, facts, facts.Readings
	return &next
}

package project

import (
	"context"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// HasAssumedFacts reports whether the latest load used the usual value of a fact, and that value is not confirmed yet.
func (l *Loaded) HasAssumedFacts() bool { return len(l.assumed) > 0 }

// ConfirmFacts reports whether the manifest needs no reload, because all of its unread facts were assumed and have now been
// read with the assumed value. planned is the plan of the resources that the facts require. These must all be stable, since
// only a reload discards the planned state that types cache.
func (l *Loaded) ConfirmFacts(planned []model.Result) bool {
	isUnstable := func(r model.Result) bool { return r.Status != model.Stable }
	if !l.HasAssumedFacts() || len(l.Facts.Unread) != len(l.assumed) || slices.ContainsFunc(planned, isUnstable) {
		return false
	}
	for id, assumed := range l.assumed {
		reading, isRead := l.Facts.Readings[id]
		if !isRead || reading.Err != nil || strings.TrimSuffix(reading.Text, "\n") != assumed {
			return false
		}
	}
	l.assumed, l.Facts.Unread = nil, nil
	l.Source.Readings = l.Facts.Readings
	return true
}

// DropAssumedFacts reloads the manifest without assumptions, if some are not confirmed.
func (l *Loaded) DropAssumedFacts(ctx context.Context) {
	if l.Refused == nil && l.HasAssumedFacts() {
		l.Decode(ctx)
	}
}

package run

import (
	"context"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// compareGathered warns about each shared fact of this host that differs from the value that settle gather stored for other
// hosts. It runs after the changes, because they may have generated a new key.
func (r *run) compareGathered(ctx context.Context) {
	l, inv := r.l, r.l.Inventory()
	readings := l.Facts.Readings
	if slices.ContainsFunc(r.results, func(o model.Result) bool { return o.Status == model.Changed }) {
		readings = nil
	}
	var differing []string
	for _, name := range l.Source.Shared {
		reader := l.Shared[name].Reader
		if r.SkipGuards && reader != nil && reader.About().Process.Spawns {
			continue
		}
		subject := "the fact " + name + " of " + inv.Name
		contrast := ", but other hosts read " + value.Short(l.Redactor.Redact(inv.Gathered[name])) + " from " + inv.FactsFile
		switch now := l.Offer(ctx, name, readings); {
		case now.Problem == "" && now.JSON != inv.Gathered[name]:
			l.Warn(subject+" is "+value.Short(l.Redactor.Redact(now.JSON))+contrast, "run settle gather")
		case now.Problem != "" && reader != nil:
			l.Warn(subject+" has no value to share"+contrast, "settle gather names the cause")
		default:
			continue
		}
		differing = append(differing, name)
	}
	if inv.FactsFile != "" && ctx.Err() == nil && !slices.Equal(differing, r.visit.Differing) {
		r.visit.Differing = differing
		_ = r.saveVisit() // only settle status reads it, and the report has the warnings
	}
}

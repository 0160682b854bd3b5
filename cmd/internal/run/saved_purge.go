package run

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"

	"github.com/settle-cm/settle/cmd/internal/run/schedule"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/engine"
)

// followV02Plan is engine.Hold for plans saved by release 0.2, which have a single decision and diff for a directory
// and its purge (the removal of undeclared entries). It compares both when the directory is processed; the purge later
// finds no further entries.
func followV02Plan(s *schedule.Schedule, planned map[string]model.SavedDecision, sum model.KeyedSum) engine.Act {
	apart := maps.Clone(planned)
	for _, r := range s.Removals {
		if r.Orphan != nil {
			continue
		}
		dir := s.Nodes[r.Dir].String()
		d := model.SavedDecision{Status: planned[dir].Status}
		if d.Status == model.WouldRun || d.Status == model.WouldRefresh {
			d.Status = model.MayRun
		}
		apart[dir], apart[s.Nodes[r.Index].String()] = d, d
	}
	hold := engine.Hold(apart, sum)
	return func(ctx context.Context, t engine.Task) (model.Result, engine.Rest) {
		o, rest := hold(ctx, t)
		was := planned[t.ID]
		if t.Resource.Removal || was.Status == apart[t.ID].Status || rest == nil && o.Status != model.Stable {
			return o, rest
		}
		purge, _ := t.Resource.Footprint.Purge.Check(ctx, t.Ask) // the purge reports any error when it runs
		diffSum := o.Change.DiffSum
		if purge.Act {
			diffSum = fmt.Sprintf("%x", sha256.Sum256([]byte(cmp.Or(o.Change.PlainDiff, o.Diff)+purge.Diff)))
		}
		if (rest != nil || purge.Act) && !was.ShowedDiff(diffSum, sum) {
			differs := &engine.ErrDiffers{ID: t.ID, Difference: "it would make another change than the plan showed"}
			return model.Result{ID: t.ID, Stop: differs}, nil
		}
		return o, rest
	}
}

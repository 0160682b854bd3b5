package engine

import (
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// countAssumed returns model.Ask.AssumedPublishers for resource r.
func (w *walk) countAssumed(r *model.Resource, refreshedBy []string) (count int) {
	var assumed map[string]bool
	for _, e := range r.Upstream {
		if o := &w.results[e.On]; e.Refresh && o.IsAssumed {
			if assumed == nil {
				assumed = map[string]bool{}
			}
			assumed[o.ID] = true
		}
	}
	for _, id := range refreshedBy {
		if assumed[id] {
			count++
		}
	}
	return count
}

// actsOnlyForRefresh reports whether a refreshed resource has no other known reason to act.
func actsOnlyForRefresh(t *Node, d *model.Decision) bool {
	r := t.Resource
	switch {
	case r.IsRefreshOnly():
		return true
	case slices.ContainsFunc(d.Causes, func(c model.Cause) bool { return c.Kind != model.CauseRefresh }):
		return false
	case !r.IsCommand():
		return len(d.Causes) > 0
	}
	isDue := d.Missing || t.Ask.Last.Unfinished != "" || len(d.Guards) > 0
	return !isDue && !r.Spec.About().Unconditional && r.InputFiles() == nil
}

// actsForLostRecord reports whether a command with `inputs` has no other known reason to act than the loss of its record.
func (t *Node) actsForLostRecord(d *model.Decision) bool {
	if t.walk == nil || !t.walk.plan.IsStateLost || t.Resource.InputFiles() == nil {
		return false
	}
	isDue := t.Ask.Force || len(d.Guards) > 0 || model.HasCause(d.Causes, model.CauseMissing)
	return t.Ask.Last.State == "" && !isDue
}

// describeProtected returns a note if a guard or `creates` has skipped an assumed refresh although its publisher has run, and
// may have made a real change.
func (t *Node) describeProtected() []string {
	by := t.Ask.Refresh.By
	if len(by) == 0 || t.Resource.OnRefresh != model.RefreshRuns || !t.Ask.IsRefreshAssumed() {
		return nil
	}
	return []string{"it is skipped, because " + model.ListPaths(by) + " may only have repeated work that the state has no record of; " +
		"if that was a real change, apply with --refresh " + shelltext.Quote(t.ID)}
}

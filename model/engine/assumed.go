package engine

import (
	"slices"

	"github.com/settle-cm/settle/model"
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

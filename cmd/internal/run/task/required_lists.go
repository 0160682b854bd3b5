package task

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// A list under the `require` of a task runs as if its items were typed, so `require: [test, rebuild]` builds again after the
// list has cleaned. One walk runs each resource once, so such a task gets several selections: one for each item of `require`
// up to the last list, and then its own.

// requirement is the part of an item that stands for an item of `require`, or for the rest of the task.
type requirement struct {
	// isHidden is set if the item is only a dependency. Otherwise it is a member of a named group.
	isHidden bool
	// follows is set for the rest of the task. It has the ids of the items of `require` that have their own selections.
	follows []string
}

// hasLists reports whether the resource with index n is a list, or requires one directly or indirectly.
func (x *index) hasLists(n int) bool {
	if x.leadsToList == nil {
		x.leadsToList = make([]bool, len(x.whole.Resources))
		for _, at := range x.whole.Order {
			r := &x.whole.Resources[at]
			x.leadsToList[at] = hasSteps(r) || slices.ContainsFunc(r.Upstream, x.requiresLists)
		}
	}
	return x.leadsToList[n]
}

func (x *index) requiresLists(e model.Edge) bool { return e.By == model.ByRequire && x.hasLists(e.On) }

// expandRequired returns the selections of commands, which are the ids of the last of items that are no lists. seen has the ids
// that already have selections for this name.
func expandRequired(x *index, items []*item, commands []string, seen map[string]bool) (selections []selection) {
	parent, own := items[len(items)-1], &item{Step: model.Step{IDs: commands}}
	for _, id := range commands {
		r := x.find(id)
		for _, required := range x.listRequiredFirst(r) {
			if own.follows = append(own.follows, required); seen[required] {
				continue
			}
			if seen == nil {
				seen = map[string]bool{}
			}
			seen[required] = true
			next := &item{Step: model.Step{IDs: []string{required}}, isRequired: true}
			next.isHidden = parent.isHidden || !r.IsGroup()
			selections = append(selections, expandOnce(x, slices.Concat(items, []*item{next}), seen)...)
		}
	}
	if own.follows == nil {
		return []selection{{names: commands, items: items}}
	}
	own.isHidden = parent.isHidden
	return append(selections, selection{names: commands, items: slices.Concat(items, []*item{own})})
}

// listRequiredFirst returns the ids under the `require` of r, up to the last item that is or requires a list. r may be nil.
func (x *index) listRequiredFirst(r *model.Resource) (ids []string) {
	if r == nil || r.IsCloser() {
		return nil
	}
	end := len(r.Upstream)
	for end > 0 && !x.requiresLists(r.Upstream[end-1]) {
		end--
	}
	for _, e := range r.Upstream[:end] {
		if required := &x.whole.Resources[e.On]; e.By == model.ByRequire && required.Pair == nil {
			ids = append(ids, required.ID())
		}
	}
	return ids
}

// last returns the item that selects the names.
func (t *selection) last() *item { return t.items[len(t.items)-1] }

// skipFollowed returns results for the resources of the current selection that it has only through requirement.follows, so
// that they do not run again. It keeps what is inside a pair, because the closer has run in between.
func (s *Selections) skipFollowed() map[string]model.Result {
	m, follows := s.manifest, newSet(s.current().last().follows)
	if len(follows) == 0 {
		return nil
	}
	isNeeded, done := make([]bool, len(m.Resources)), map[string]model.Result{}
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		isStart := slices.Contains(s.names, r.ID()) || s.reloads[r.ID()] || r.IsCloser()
		mayBeSkipped := follows[r.ID()] && (hasSteps(r) || !isInPair(m, r))
		if !isStart && (!isNeeded[n] || mayBeSkipped) {
			done[r.ID()] = s.recallForLater(r)
			continue
		}
		for _, e := range r.Upstream {
			isNeeded[e.On] = isNeeded[e.On] || !r.IsCloser() || m.Resources[e.On].IsOpener()
		}
	}
	return done
}

// recallForLater returns the result of a resource that a later selection does not walk.
func (s *Selections) recallForLater(r *model.Resource) model.Result {
	earlier := s.results[r.ID()]
	o := model.Result{ID: r.ID(), Status: model.Stable, Reason: earlier.Reason}
	if hasSteps(r) && earlier.Reason == "" {
		o.Reason = "it is a group"
	}
	if s.run.IsPlan { // in an apply, the journal has the refreshes
		o.Refreshes = earlier.Refreshes
	}
	return o
}

// repeatsNames reports whether the names of the current selection run although they have run before. That holds for the items
// of a required list, unless an earlier name has required the list too.
func (s *Selections) repeatsNames() bool {
	items := s.current().items
	for at, it := range slices.Backward(items) {
		if !it.isRequired {
			continue
		}
		if s.firstUses[it.IDs[0]] == nil {
			s.firstUses[it.IDs[0]] = it
		}
		isListed := slices.ContainsFunc(items[at+1:], func(inner *item) bool { return inner.group != "" })
		return isListed && s.firstUses[it.IDs[0]] == it
	}
	return false
}

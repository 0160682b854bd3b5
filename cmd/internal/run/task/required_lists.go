package task

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// A list under the `require` of a task runs as if its items were typed, so `require: [test, rebuild]` builds again after the
// list has cleaned. One walk runs each resource once, so such a task gets several selections. Each required list is hoisted,
// which means that it gets selections of its own before the task, and so are the dependencies that are listed before that list.
// The last selection has the task and its remaining dependencies.

// hoisting records what one name has hoisted. Its selections share it.
type hoisting struct {
	ids   map[string]bool    // the hoisted resources
	edges map[[2]string]bool // the dependencies on them that their own selections satisfy, as {dependent, dependency}
}

// hasLists reports whether the resource with index n is a list, or requires a list directly or indirectly.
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

// hoister builds the selections of the commands that one item names.
type hoister struct {
	*hoisting
	index      *index
	items      []*item
	isVisited  map[*model.Resource]bool
	waiting    []dependency // visited since the last list; they are hoisted only if another list follows
	selections []selection
}

// dependency is an item of a `require`.
type dependency struct {
	from, on *model.Resource
	isMember bool // only groups lead to it from a named command
}

// expandRequired returns the selections of commands, which the last of items names, and none of which is a list. shared is the
// hoisting of an enclosing required list, or nil.
func expandRequired(x *index, items []*item, commands []string, shared *hoisting) []selection {
	parent := items[len(items)-1]
	var h *hoister
	for _, id := range commands {
		r := x.find(id)
		if r == nil || r.IsCloser() || !slices.ContainsFunc(r.Upstream, x.requiresLists) {
			continue
		}
		if h == nil {
			h = newHoister(x, items, shared)
		}
		h.visit(r, !parent.isDependency)
	}
	if h == nil {
		return []selection{{names: commands, items: items}}
	}
	rest := &item{IDs: commands, isDependency: parent.isDependency, hoisted: h.hoisting}
	return append(h.selections, selection{names: commands, items: slices.Concat(items, []*item{rest})})
}

func newHoister(x *index, items []*item, shared *hoisting) *hoister {
	if shared == nil {
		shared = &hoisting{ids: map[string]bool{}, edges: map[[2]string]bool{}}
	}
	return &hoister{hoisting: shared, index: x, items: items, isVisited: map[*model.Resource]bool{}}
}

// visit follows the `require` of r in the listed order. isMember is set if r is named, or a member of a named group.
func (h *hoister) visit(r *model.Resource, isMember bool) {
	if h.isVisited[r] {
		return
	}
	h.isVisited[r] = true
	for _, e := range r.Upstream {
		d := dependency{from: r, on: &h.index.whole.Resources[e.On], isMember: isMember && r.IsGroup()}
		switch {
		case e.By != model.ByRequire:
		case hasSteps(d.on) && h.ids[d.on.ID()]: // it runs once, so nothing has to precede it here
			h.hoist(d)
		case hasSteps(d.on):
			for _, earlier := range append(h.waiting, d) {
				h.hoist(earlier)
			}
			h.waiting = nil
		default:
			if d.on.IsGroup() || h.index.hasLists(e.On) {
				h.visit(d.on, d.isMember)
			}
			// A server starts last, and an opener only for the commands that require it.
			if !d.on.IsGroup() && !d.on.IsConcurrent() && d.on.Pair == nil {
				h.waiting = append(h.waiting, d)
			}
		}
	}
}

// hoist adds the selections of a dependency, unless this name has them already.
func (h *hoister) hoist(d dependency) {
	id := d.on.ID()
	isList := hasSteps(d.on)
	if h.ids[id] && !isList {
		return // a later selection checks it again if it has guards or `inputs`
	}
	h.edges[[2]string{d.from.ID(), id}] = true
	if h.ids[id] {
		return
	}
	h.ids[id] = true
	next := &item{IDs: []string{id}, isDependency: !d.isMember, isRequiredList: isList}
	if !isList {
		next.hoisted = h.hoisting
	}
	h.selections = append(h.selections, expandOnce(h.index, slices.Concat(h.items, []*item{next}), h.hoisting)...)
}

// last returns the item that selects the names.
func (t *selection) last() *item { return t.items[len(t.items)-1] }

// skipHoisted adds a result to done for each resource that the current selection has only through a hoisted dependency, so that
// it does not run again. It keeps what is inside a pair, because the closer has run in between.
func (s *Selections) skipHoisted(done map[string]model.Result) {
	m, h := s.manifest, s.current().last().hoisted
	if h == nil {
		return
	}
	isNeeded, isNamed := make([]bool, len(m.Resources)), newSet(s.names)
	for _, n := range slices.Backward(m.Order) {
		r := &m.Resources[n]
		isNeeded[n] = isNeeded[n] || isNamed[r.ID()] || s.reloads[r.ID()]
		if !isNeeded[n] && !r.IsCloser() {
			done[r.ID()] = s.repeatResult(r)
			continue
		}
		for _, e := range r.Upstream {
			on := &m.Resources[e.On]
			isSatisfied := h.edges[[2]string{r.ID(), on.ID()}] && (hasSteps(on) || !on.IsInsidePair)
			if on.IsOpener() || !isSatisfied && !r.IsCloser() {
				isNeeded[e.On] = true
			}
		}
	}
}

// repeatResult returns the result of a resource that an earlier selection has walked, for a selection that skips it.
func (s *Selections) repeatResult(r *model.Resource) model.Result {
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

// listRepeated returns the commands of the current selection that run although an earlier selection has run them. members are
// its names with their members. A dependency runs once, except as an item of a list that no earlier name has required.
func (s *Selections) listRepeated(members []string) map[string]bool {
	t := s.current()
	repeated := newSet(members)
	if h := t.last().hoisted; h != nil {
		for id := range repeated {
			repeated[id] = !h.ids[id] || slices.Contains(t.names, id)
		}
	}
	isFirstUse := s.noteRequiredLists()
	if !t.last().isDependency || isFirstUse && t.isListItem() {
		return repeated
	}
	return nil
}

// isListItem reports whether a list names the commands of t itself, and not through their `require`.
func (t *selection) isListItem() bool {
	it := t.last()
	if it.hoisted != nil && len(t.items) > 1 && slices.Equal(it.IDs, t.items[len(t.items)-2].IDs) {
		it = t.items[len(t.items)-2]
	}
	return it.group != ""
}

// noteRequiredLists records the required lists that the current selection belongs to. It reports whether no earlier name has
// required the innermost of them.
func (s *Selections) noteRequiredLists() (isFirstUse bool) {
	for _, it := range s.current().items {
		if !it.isRequiredList {
			continue
		}
		if s.requiredLists[it.IDs[0]] == nil {
			s.requiredLists[it.IDs[0]] = it
		}
		isFirstUse = s.requiredLists[it.IDs[0]] == it
	}
	return isFirstUse
}

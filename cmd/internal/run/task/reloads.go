package task

import (
	"maps"
	"slices"

	"github.com/settle-cm/settle/model"
)

// A deployment is a command whose `undo` is a command. Its reload is a `refreshonly` command with `undo: again` that
// subscribes to it, or to another of its reloads. A call that selects a deployment also selects its reloads, or a health
// check would test the previous release. A reload selects nothing else, because it may serve several deployments.

// reloadPlan has the reloads of a call in one load of the manifest.
type reloadPlan struct {
	whole   *model.Manifest
	reloads []reload // dependencies first
}

// reload is a reload of a selected deployment.
type reload struct {
	id       string
	earliest int      // the first selection that may run it
	upstream []string // the ids of its direct dependencies
	openers  []string // the ids of the openers of the pairs that it is inside
}

// selectionRange has the first and the last selection that select a resource.
type selectionRange struct{ first, last int }

// ListReloads returns model.Selection.Reloads for the whole call. Call ExpandSteps first.
func (c *Call) ListReloads(whole *model.Manifest) map[string]bool {
	ids := map[string]bool{}
	for _, r := range c.planReloads(whole).reloads {
		ids[r.id] = true
	}
	return ids
}

func isReload(r model.Resource) bool {
	isEnabled := r.Off == nil && r.Pair == nil
	return isEnabled && r.IsRefreshOnly() && r.RunsAgain()
}

// planReloads finds the reloads of the call. A reload waits for the last name that selects it, and until each of its
// selected dependencies has been walked. If it requires an unselected resource, it stays owed.
func (c *Call) planReloads(whole *model.Manifest) reloadPlan {
	plan := reloadPlan{whole: whole}
	if !slices.ContainsFunc(whole.Resources, isReload) {
		return plan
	}
	selections, openers, isPlanned := c.mapSelections(whole), mapOpeners(whole), map[int]bool{}
	follows := func(e model.Edge) bool {
		_, isSelected := selections[e.On]
		isDeployment := whole.Resources[e.On].HasUndoCommand() || isPlanned[e.On]
		return e.Refresh && isSelected && isDeployment
	}
	isMissing := func(e model.Edge) bool {
		_, isSelected := selections[e.On]
		return !isSelected && !e.Refresh && !whole.Resources[e.On].IsDisabled()
	}
	for _, n := range whole.Order {
		r := &whole.Resources[n]
		if !isReload(*r) || !slices.ContainsFunc(r.Upstream, follows) || slices.ContainsFunc(r.Upstream, isMissing) {
			continue
		}
		planned := reload{id: r.ID(), earliest: selections[n].last, openers: openers[r.ID()]}
		for _, e := range r.Upstream {
			planned.earliest = max(planned.earliest, selections[e.On].first)
			planned.upstream = append(planned.upstream, whole.Resources[e.On].ID())
		}
		selections[n], isPlanned[n] = selectionRange{planned.earliest, planned.earliest}, true
		plan.reloads = append(plan.reloads, planned)
	}
	return plan
}

// mapSelections returns the selections of each resource that the names select, by its index in whole. It selects only
// once, because a call may have thousands of names.
func (c *Call) mapSelections(whole *model.Manifest) map[int]selectionRange {
	named := map[string][]int{}
	for i, t := range c.selections {
		for _, id := range t.names {
			named[id] = append(named[id], i)
		}
	}
	selections := map[int]selectionRange{}
	selected := model.Selection{Only: listNames(c.selections)}.Select(whole).ListIDs()
	widen := func(n int, by selectionRange) {
		if known, isKnown := selections[n]; isKnown {
			by = selectionRange{min(known.first, by.first), max(known.last, by.last)}
		}
		if selected[whole.Resources[n].ID()] {
			selections[n] = by
		}
	}
	for _, n := range slices.Backward(whole.Order) {
		r := &whole.Resources[n]
		if at := named[r.ID()]; at != nil {
			widen(n, selectionRange{at[0], at[len(at)-1]})
		}
		if own, isSelected := selections[n]; isSelected && !r.IsCloser() {
			for _, e := range r.Upstream {
				widen(e.On, own)
			}
		}
	}
	return selections
}

// mapOpeners returns the ids of the openers by the id of each resource inside their pairs.
func mapOpeners(whole *model.Manifest) map[string][]string {
	openers := map[string][]string{}
	for n := range whole.Resources {
		if r := &whole.Resources[n]; r.IsOpener() {
			for _, id := range r.Pair.Inside {
				openers[id] = append(openers[id], r.ID())
			}
		}
	}
	return openers
}

// selectCurrent returns the resources of the current selection: its names, their dependencies, and the reloads.
func (s *Selections) selectCurrent() *model.Manifest {
	whole := s.call.indexOf(s.run.Project.Whole)
	m := whole.selectNames(s.names, s.reloads)
	if s.addReloads(m) {
		return whole.selectNames(s.names, s.reloads)
	}
	return m
}

// addReloads adds the reloads that depend on a resource of m to the current selection, and reports whether there are
// any.
func (s *Selections) addReloads(m *model.Manifest) (hasAdded bool) {
	if s.plan.whole != s.run.Project.Whole {
		s.plan = s.call.planReloads(s.run.Project.Whole)
		s.selectPlanned()
	}
	if len(s.plan.reloads) == 0 {
		return false
	}
	selected := m.ListIDs()
	has := func(id string) bool { return selected[id] }
	lacks := func(id string) bool { return !selected[id] }
	for _, r := range s.plan.reloads {
		isDue := r.earliest <= s.index && slices.ContainsFunc(r.upstream, has)
		if isDue && lacks(r.id) && !slices.ContainsFunc(r.openers, lacks) {
			selected[r.id], s.reloads[r.id], hasAdded = true, true, true
		}
	}
	return hasAdded
}

// selectPlanned extends the run's selection with the reloads that appeared when the manifest was loaded again.
func (s *Selections) selectPlanned() {
	all := map[string]bool{}
	maps.Copy(all, s.run.Selection.Reloads)
	for _, r := range s.plan.reloads {
		all[r.id] = true
	}
	if len(all) > len(s.run.Selection.Reloads) {
		s.run.Selection.Reloads = all
		s.selectAlso(nil)
	}
}

// orderReloads makes each entry under `tasks` wait for the reloads of the deployments that it requires. Otherwise a smoke test
// could precede the reload, or the reload could start its deployment before an earlier item of `require`.
func orderReloads(m *model.Manifest, reloads map[string]bool) {
	if len(reloads) == 0 || !hasRecipes(m) {
		return
	}
	for _, n := range slices.Clone(m.Order) {
		if reloads[m.Resources[n].ID()] {
			awaitReload(m, n)
			sortAgain(m)
		}
	}
}

// awaitReload adds the reload with this index to the dependencies of each entry under `tasks` that already has all the reload's
// dependencies. It follows the last item that leads to one of them.
func awaitReload(m *model.Manifest, reload int) {
	needed := m.Resources[reload].Upstream
	count, leadsToAny := make([]int, len(m.Resources)), make([]bool, len(m.Resources))
	for _, dependency := range needed {
		leads := make([]bool, len(m.Resources))
		leads[dependency.On], leadsToAny[dependency.On] = true, true
		for _, n := range m.Order {
			if slices.ContainsFunc(m.Resources[n].Upstream, func(e model.Edge) bool { return leads[e.On] }) {
				leads[n], leadsToAny[n] = true, true
				count[n]++
			}
		}
	}
	for n := range m.Resources {
		r := &m.Resources[n]
		if !r.IsTask() || count[n] < len(needed) {
			continue
		}
		for at, e := range slices.Backward(r.Upstream) {
			if leadsToAny[e.On] {
				r.Upstream = slices.Insert(r.Upstream, at+1, model.Edge{On: reload, By: model.ByBefore})
				break
			}
		}
	}
}

// sortAgain moves dependencies forward in m.Order after edges were added.
func sortAgain(m *model.Manifest) {
	order, isSeen := make([]int, 0, len(m.Order)), make([]bool, len(m.Resources))
	var add func(n int)
	add = func(n int) {
		if isSeen[n] {
			return
		}
		isSeen[n] = true
		for _, e := range m.Resources[n].Upstream {
			add(e.On)
		}
		order = append(order, n)
	}
	for _, n := range m.Order {
		add(n)
	}
	m.Order = order
}

package task

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
)

// Outside `tasks`, the items of `require` have no order, and a pattern requests no command with `on_request`.
// This file finds the lists that would therefore skip a test, or run a migration before its backup.

// findLeftOut returns a problem for each selected command whose pattern under `require` matches a command with `on_request`
// that the call does not select. A run with --only accepts an ordinary command, because a whole apply runs it in the same way.
func (c *Call) findLeftOut(whole *model.Manifest, selected map[string]bool) (problems model.Problems) {
	for n := range whole.Resources {
		r := &whole.Resources[n]
		if len(r.OnRequestMatches) == 0 || r.Exec == nil {
			continue
		}
		isPartOfApply := c == nil && !r.OnRequest && !r.IsGroup()
		if isPartOfApply || r.IsDisabled() || !selected[r.ID()] {
			continue
		}
		if ids := listLeftOut(whole, r, selected); ids != nil {
			message := "a pattern leaves out the commands on request: " + model.ListPaths(ids)
			problems = append(problems, newProblem(r, message, adviseOnPattern(r, ids)))
		}
	}
	return problems
}

// listLeftOut returns the enabled commands in r's OnRequestMatches that are not selected.
func listLeftOut(whole *model.Manifest, r *model.Resource, selected map[string]bool) (ids []string) {
	isLeftOut := map[string]bool{}
	for _, id := range r.OnRequestMatches {
		isLeftOut[id] = !selected[id]
	}
	for _, e := range r.Upstream {
		if match := &whole.Resources[e.On]; isLeftOut[match.ID()] && !match.IsDisabled() {
			ids = append(ids, match.ID())
			delete(isLeftOut, match.ID())
		}
	}
	return ids
}

func adviseOnPattern(r *model.Resource, ids []string) string {
	const shown = 10
	list := strings.Join(ids[:min(len(ids), shown)], ", ")
	if len(ids) > shown {
		list += ", …"
	}
	toRun := "to run them, add their exact names: require: [" + list + "]"
	switch {
	case r.IsGroup() && r.OnRequest:
		return toRun + ", or write the group with steps; otherwise narrow the pattern"
	case r.IsGroup(): // only a command on request may require them by name
		return "to run them, write the group with steps; otherwise narrow the pattern"
	case !r.OnRequest:
		toRun = "to run them, call a group whose steps list them before " + r.Name
	}
	return toRun + "; to set only the order, add each name with * at its end, as in " + ids[0] + "*"
}

func newProblem(r *model.Resource, message, suggestion string) model.Problem {
	return model.Problem{Pos: r.Pos, ID: r.ID(), Property: "require", Message: message, Suggestion: suggestion}
}

// findSwapsInSelections returns a problem for each selected command whose `require` runs against the listed order.
func (c *Call) findSwapsInSelections(p *scope.Project) (problems model.Problems) {
	if c == nil {
		return newRunOrder(p.Manifest, nil).findSwaps()
	}
	listsSeveral := func(r model.Resource) bool { return len(listRequiredCommands(p.Manifest, &r)) > 1 }
	if !slices.ContainsFunc(p.Manifest.Resources, listsSeveral) {
		return nil // selecting each of many names takes long
	}
	for i, t := range c.selections {
		if t.isEmpty {
			continue
		}
		m := c.indexOf(p.Whole).selectNames(t.names, nil)
		var concurrent map[string]bool
		if i == len(c.selections)-1 {
			concurrent = c.findConcurrentPhase(m, &model.Memory{})
		}
		for _, problem := range newRunOrder(m, concurrent).findSwaps() {
			if !slices.ContainsFunc(problems, func(other model.Problem) bool { return other.ID == problem.ID }) {
				problems = append(problems, problem)
			}
		}
	}
	return problems
}

// FindSwaps returns a problem for each command whose `require` runs against the listed order if settle task names only that
// command. settle validate calls it.
func FindSwaps(whole *model.Manifest) (problems model.Problems) {
	concurrent := map[string]bool{}
	for n := range whole.Resources {
		if r := &whole.Resources[n]; r.IsConcurrent() {
			concurrent[r.ID()] = true
		}
	}
	// Selecting each command would take quadratic time, so the order of the whole manifest finds the candidates.
	early, late := newRunOrder(whole, nil), newRunOrder(whole, concurrent)
	for n := range whole.Resources {
		r := &whole.Resources[n]
		mayBeConcurrent := r.IsGroup() || r.IsConcurrent()
		isCandidate := early.findSwap(r) != nil || mayBeConcurrent && late.findSwap(r) != nil
		if !isCandidate {
			continue
		}
		call := &Call{selections: []selection{{names: []string{r.ID()}}}}
		m := model.Selection{Only: call.selections[0].names}.Select(whole)
		order := newRunOrder(m, call.findConcurrentPhase(m, &model.Memory{}))
		if s := order.findSwap(find(m, r.ID())); s != nil {
			problems = append(problems, s.describe(r))
		}
	}
	return problems
}

// listRequiredCommands returns the indexes of the enabled commands under `require` of a command with `on_request`, in the listed
// order. Unless r is a group, only commands with `on_request` count, because the others may be mere preconditions.
func listRequiredCommands(m *model.Manifest, r *model.Resource) (indexes []int) {
	if !r.OnRequest || r.IsDisabled() || hasSteps(r) {
		return nil
	}
	if r.IsTask() { // the engine follows its list
		return nil
	}
	for _, e := range r.Upstream {
		item := &m.Resources[e.On]
		isListed := e.By == model.ByRequire && !item.IsDisabled()
		counts := item.OnRequest || r.IsGroup() && item.Exec != nil
		if isListed && counts {
			indexes = append(indexes, e.On)
		}
	}
	return indexes
}

// runOrder is the order in which one walk runs the resources of m. Its lists are by index of the resource.
type runOrder struct {
	m        *model.Manifest
	position []int
	last     []int // the resource itself, or the member of a group that runs last; -1 for a group without members
}

// newRunOrder returns the order of m. The commands of the concurrent phase start last, and have no order among
// themselves.
func newRunOrder(m *model.Manifest, concurrent map[string]bool) runOrder {
	o := runOrder{m: m, position: make([]int, len(m.Resources)), last: make([]int, len(m.Resources))}
	for at, n := range m.Order {
		r := &m.Resources[n]
		o.position[n], o.last[n] = at, n
		if concurrent[r.ID()] {
			o.position[n] = len(m.Order)
		}
		if !r.IsGroup() {
			continue
		}
		o.position[n], o.last[n] = -1, -1
		for _, e := range r.Upstream {
			if o.position[e.On] > o.position[n] && !m.Resources[e.On].IsDisabled() {
				o.position[n], o.last[n] = o.position[e.On], o.last[e.On]
			}
		}
	}
	return o
}

// swap has two items of one `require`: ahead runs first, although listed precedes it in the list.
type swap struct {
	listed, ahead *model.Resource
	isConcurrent  bool     // listed is concurrent, and starts last
	sorted        []string // the ids of all items, in the order in which they run
}

func (o runOrder) findSwaps() (problems model.Problems) {
	for n := range o.m.Resources {
		if s := o.findSwap(&o.m.Resources[n]); s != nil {
			problems = append(problems, s.describe(&o.m.Resources[n]))
		}
	}
	return problems
}

// findSwap returns two items of r's `require` that run against the listed order, or nil. An item may run earlier if a previous
// item depends on it, as under make.
func (o runOrder) findSwap(r *model.Resource) *swap {
	items := slices.DeleteFunc(listRequiredCommands(o.m, r), func(n int) bool { return o.last[n] < 0 })
	if slices.IsSortedFunc(items, func(a, b int) int { return o.position[a] - o.position[b] }) {
		return nil
	}
	isNeeded := map[int]bool{}
	for i, a := range items {
		o.markUpstream(isNeeded, a)
		for _, b := range items[i+1:] {
			if o.position[a] > o.position[b] && !isNeeded[o.last[b]] && o.hasOrder(a, b) {
				return &swap{
					listed: &o.m.Resources[a], ahead: &o.m.Resources[b],
					isConcurrent: o.position[a] == len(o.m.Order), sorted: o.sortRequired(r),
				}
			}
		}
	}
	return nil
}

// sortRequired returns the ids under r's `require` in the order in which they run.
func (o runOrder) sortRequired(r *model.Resource) (ids []string) {
	edges := slices.DeleteFunc(slices.Clone(r.Upstream), func(e model.Edge) bool { return e.By != model.ByRequire })
	slices.SortStableFunc(edges, func(a, b model.Edge) int { return o.position[a.On] - o.position[b.On] })
	for _, e := range edges {
		ids = append(ids, o.m.Resources[e.On].ID())
	}
	return ids
}

// hasOrder reports whether the order of two items matters: one has `on_request`, and they do not start together.
func (o runOrder) hasOrder(a, b int) bool {
	all := o.m.Resources
	startTogether := all[o.last[a]].IsConcurrent() && all[o.last[b]].IsConcurrent()
	return !startTogether && (all[a].OnRequest || all[b].OnRequest)
}

// markUpstream adds a resource and its direct and indirect dependencies to marked.
func (o runOrder) markUpstream(marked map[int]bool, from int) {
	for todo := []int{from}; len(todo) > 0; todo = todo[1:] {
		if n := todo[0]; !marked[n] {
			marked[n] = true
			for _, e := range o.m.Resources[n].Upstream {
				todo = append(todo, e.On)
			}
		}
	}
}

// describe returns the problem of r, whose `require` has the swap.
func (s *swap) describe(r *model.Resource) model.Problem {
	listed, ahead := s.listed.ID(), s.ahead.ID()
	reason := "require sets no order"
	if s.isConcurrent {
		reason = "concurrent commands start last"
	}
	remedy := "add require: " + listed + " to " + ahead
	switch {
	case s.ahead.IsGroup(): // its own dependencies would not precede its members
		remedy = "call a group with steps: [" + s.listed.Name + ", " + s.ahead.Name + "]"
	case !s.ahead.OnRequest: // it must not require a command on request
		remedy = "add before: " + ahead + " to " + listed
	}
	if r.IsGroup() && !s.ahead.IsGroup() {
		remedy = "write the group with steps, or " + remedy
	}
	return newProblem(r, ahead+" would run before "+listed+", because "+reason,
		"for the listed order, "+remedy+"; otherwise write require: ["+strings.Join(s.sorted, ", ")+"]")
}

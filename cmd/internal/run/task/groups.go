package task

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/cmd/internal/run/scope"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/resources/exec"
)

// A group with `require` sets no order, and its patterns request nothing. This file finds the groups whose authors probably
// expect otherwise. Its methods also serve a run with --only, for which the Call is nil.

// AdmitGroups refuses a group that the run would report as a success without running what it names.
func (c *Call) AdmitGroups(p *scope.Project) *exit.Refusal {
	selected := p.Manifest.ListIDs()
	for _, group := range slices.Backward(listSelectedGroups(p, selected)) { // an outer group precedes its items
		if hasSteps(group) {
			if refused := c.admitSteps(p.Whole, group); refused != nil {
				return refused
			}
			continue
		}
		leftOut, isEmpty := listLeftOut(p.Whole, group, selected)
		if leftOut != nil && isEmpty && c.mustHaveMembers(group) {
			return exit.Refuse(exit.Invalid, "%s: %s would run nothing, because %s: %s",
				group.Pos, group.Name, describeLeftOut(leftOut), adviseOnPattern)
		}
	}
	return nil
}

// mustHaveMembers reports whether the call names a group that has no correct reason to be empty.
func (c *Call) mustHaveMembers(group *model.Resource) bool {
	return c != nil && c.IsNamed(group.ID()) && len(group.Footprint.OmittedMatches) == 0
}

// ListNotes returns the notes that have to precede the first command.
func (c *Call) ListNotes(p *scope.Project, hasTerminal bool) []model.Problem {
	notes, selected := notePaths(p), p.Manifest.ListIDs()
	groups := listSelectedGroups(p, selected)
	for _, group := range groups {
		if leftOut, _ := listLeftOut(p.Whole, group, selected); leftOut != nil && !hasSteps(group) {
			notes = append(notes, newNote(group, describeLeftOut(leftOut), adviseOnPattern))
		}
	}
	notes = append(notes, noteOnRequestPatterns(p.Whole, selected)...)
	hasOrders := slices.ContainsFunc(p.Manifest.Resources, func(r model.Resource) bool { return r.Precedes != nil })
	if c == nil {
		return slices.Concat(notes, noteOvertaken(p.Manifest), noteListedOrders(p.Manifest, nil))
	}
	for i, t := range c.turns {
		names := t.names
		if t.isEmpty || groups == nil && !hasOrders && len(names) == 1 {
			continue // selecting each of many names takes long
		}
		m := model.Selection{Only: names}.Select(p.Whole)
		var tail map[string]bool
		if i == len(c.turns)-1 {
			tail = c.findTail(p.Whole, m, &model.Memory{})
		}
		notes = slices.Concat(notes, noteOvertaken(m), noteListedOrders(m, tail))
		if hasTerminal {
			notes = append(notes, noteWaitingServers(m, listMembers(m, names))...)
		}
	}
	return notes
}

func newNote(r *model.Resource, message, suggestion string) model.Problem {
	return model.Problem{Pos: r.Pos, ID: r.ID(), Note: true, Advice: model.Advice{Message: message, Suggestion: suggestion}}
}

// listSelectedGroups returns the enabled groups that are selected, in the order of a run, with their dependencies in
// the whole manifest.
func listSelectedGroups(p *scope.Project, selected map[string]bool) (groups []*model.Resource) {
	for _, n := range p.Whole.Order {
		if r := &p.Whole.Resources[n]; r.Footprint.IsGroup && !r.IsDisabled() && selected[r.ID()] {
			groups = append(groups, r)
		}
	}
	return groups
}

const adviseOnPattern = "list the exact names, or write the group with steps, which runs those commands too"

func describeLeftOut(ids []string) string {
	return "a pattern under require leaves out the commands on request: " + model.ListPaths(ids)
}

// listLeftOut returns the commands on request that only a pattern of the group matches. isEmpty reports whether the group has no
// selected member.
func listLeftOut(whole *model.Manifest, group *model.Resource, selected map[string]bool) (ids []string, isEmpty bool) {
	isEmpty = true
	for _, e := range group.Upstream {
		switch r := &whole.Resources[e.On]; {
		case r.IsDisabled():
		case selected[r.ID()]:
			isEmpty = false
		case r.OnRequest:
			ids = append(ids, r.ID())
		}
	}
	return ids, isEmpty
}

// noteOnRequestPatterns returns a note for each selected command with a pattern under `require` that matches only commands
// with `on_request`. Unlike a group, such a command is not refused, because settle 0.10 runs it.
// A pattern that is another command's whole name followed by * gets no note, because it only sets an order.
func noteOnRequestPatterns(whole *model.Manifest, selected map[string]bool) (notes []model.Problem) {
	for n := range whole.Resources {
		r := &whole.Resources[n]
		if r.Footprint.OnRequestMatches == nil || r.Type != "exec" || r.Footprint.IsGroup || r.IsDisabled() || !selected[r.ID()] {
			continue
		}
		leftOut, _ := listLeftOut(whole, r, selected)
		leftOut = slices.DeleteFunc(leftOut, func(id string) bool { return !slices.Contains(r.Footprint.OnRequestMatches, id) })
		if len(leftOut) == 0 {
			continue
		}
		edit := "list their exact names"
		if !r.OnRequest { // only a command on request may require them by name
			edit = "call a group whose steps list them before " + r.Name
		}
		notes = append(notes, newNote(r, describeLeftOut(leftOut), "to run them, "+edit+"; if they should only run first when you call them too, write each name with * at its end"))
	}
	return notes
}

// noteOvertaken returns a note for each command on request whose `before` names a resource with a dependency that runs first.
// m is the selection of one walk.
func noteOvertaken(m *model.Manifest) (notes []model.Problem) {
	for at, first := range m.Order {
		r := &m.Resources[first]
		for later := 0; r.Precedes != nil && later < len(m.Resources); later++ {
			if !slices.Contains(r.Precedes, m.Resources[later].ID()) {
				continue
			}
			isOwn, isNeeded := markUpstream(m, first), markUpstream(m, listDependencies(m, later)...)
			overtakes := func(n int) bool { return isNeeded[n] && !isOwn[n] && isCommand(&m.Resources[n]) }
			if i := slices.IndexFunc(m.Order[:at], overtakes); i >= 0 {
				id := m.Resources[m.Order[i]].ID()
				notes = append(notes, newNote(r, id+" runs first, because before does not order the dependencies of "+m.Resources[later].ID(),
					"write the group with steps, or add "+id+" to before or require of "+r.ID()))
			}
		}
	}
	return notes
}

// listDependencies returns the direct dependencies of a resource, without the commands on request that have it under `before`.
func listDependencies(m *model.Manifest, of int) (dependencies []int) {
	for _, e := range m.Resources[of].Upstream {
		if !slices.Contains(m.Resources[e.On].Precedes, m.Resources[of].ID()) {
			dependencies = append(dependencies, e.On)
		}
	}
	return dependencies
}

// noteListedOrders returns a note for each group in which a member on request runs against the order under `require`, although
// no dependency demands that. The commands in tail start last, and have no order among themselves.
func noteListedOrders(m *model.Manifest, tail map[string]bool) (notes []model.Problem) {
	position, isRequired := make([]int, len(m.Resources)), make([]bool, len(m.Resources))
	for at, n := range m.Order {
		if position[n] = at; tail[m.Resources[n].ID()] {
			position[n] = len(m.Order)
		}
		for _, e := range m.Resources[n].Upstream {
			isRequired[e.On] = true
		}
	}
	for n := range m.Resources {
		group := &m.Resources[n]
		if !group.Footprint.IsGroup || hasSteps(group) || group.Off != "" {
			continue
		}
		listed, ahead := findSwapped(m, group, position)
		if listed == nil {
			continue
		}
		reason, remedy := "require sets no order", "write steps"
		if tail[listed.ID()] {
			reason = "concurrent commands start last"
		}
		if isRequired[n] { // nothing can require a group with `steps`
			remedy = "let " + ahead.ID() + " require " + listed.ID()
		}
		notes = append(notes, newNote(group, ahead.ID()+" runs before "+listed.ID()+", because "+reason,
			remedy+" for the listed order, or list "+ahead.ID()+" first"))
	}
	return notes
}

// findSwapped returns two members of a group: ahead runs before listed, although `require` has listed first.
func findSwapped(m *model.Manifest, group *model.Resource, position []int) (listed, ahead *model.Resource) {
	var members []int
	for _, e := range group.Upstream {
		if r := &m.Resources[e.On]; e.By == model.ByRequire && r.Off == "" {
			members = append(members, e.On)
		}
	}
	for i, a := range members {
		var isNeeded []bool
		for _, b := range members[i+1:] {
			first, second := &m.Resources[a], &m.Resources[b]
			hasNoOrder := first.Footprint.IsConcurrent && second.Footprint.IsConcurrent || !first.OnRequest && !second.OnRequest
			if position[a] <= position[b] || hasNoOrder {
				continue
			}
			if isNeeded == nil {
				isNeeded = markUpstream(m, members[:i+1]...)
			}
			if !isNeeded[b] {
				return first, second
			}
		}
	}
	return nil, nil
}

// noteWaitingServers returns a note if a turn has several interactive servers, of which only the first would start.
func noteWaitingServers(m *model.Manifest, members []string) []model.Problem {
	var first *model.Resource
	var waiting []string
	for _, n := range m.Order {
		r := &m.Resources[n]
		switch {
		case !exec.NeedsNoState(r.Spec) || r.Footprint.IsConcurrent || !slices.Contains(members, r.ID()):
		case first == nil:
			first = r
		default:
			waiting = append(waiting, r.ID())
		}
	}
	if waiting == nil {
		return nil
	}
	return []model.Problem{newNote(first, "it is interactive, so "+strings.Join(waiting, " and ")+" cannot start until it has ended",
		"give servers concurrent: true to start them together, or list the commands one by one under steps")}
}

func isCommand(r *model.Resource) bool {
	return r.Type == "exec" && !r.Footprint.IsGroup && r.Off == ""
}

// markUpstream marks the resources in from, and their direct and indirect dependencies, by index.
func markUpstream(m *model.Manifest, from ...int) []bool {
	marked := make([]bool, len(m.Resources))
	for todo := slices.Clone(from); len(todo) > 0; todo = todo[1:] {
		if n := todo[0]; !marked[n] {
			marked[n] = true
			for _, e := range m.Resources[n].Upstream {
				todo = append(todo, e.On)
			}
		}
	}
	return marked
}

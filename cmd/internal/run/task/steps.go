package task

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/exit"
	"github.com/settle-cm/settle/model"
)

// A group with `steps` is a saved command line. The group itself is never walked: a turn for each item replaces it.

// ExpandSteps sets c.Turns, and returns the names of all turns. Call it after the early facts are read, which may turn a
// group off, or add matches to a pattern.
func (c *Call) ExpandSteps(m *model.Manifest) (names []string) {
	c.Turns, c.named = c.listAllTurns(m, isExpandable), map[string]bool{}
	names = slices.Concat(c.Turns...)
	c.addNamed(listMembers(m, names))
	return names
}

func (c *Call) listAllTurns(m *model.Manifest, expands func(*model.Resource) bool) (turns [][]string) {
	for _, id := range c.typed {
		turns = append(turns, listTurns(m, []string{id}, expands)...)
	}
	return turns
}

// matchAgain returns the names of the current turn in m, a later load. An earlier turn may have created a file, or changed a
// fact, under `for_each`. A loop over a fact that m has not read has one name.
func (s *Turns) matchAgain(m *model.Manifest) []string {
	hasItems := func(r *model.Resource) bool { return r.Footprint.Steps != nil && !isWaiting(r) }
	if turns := s.call.listAllTurns(m, hasItems); len(turns) == len(s.call.Turns) {
		hasSteps := func(id string) bool { r := find(m, id); return r != nil && r.Footprint.Steps != nil }
		if names := turns[s.index]; !slices.ContainsFunc(names, hasSteps) {
			return names
		}
	}
	return s.names // the other turns have changed too, or a condition waits for a fact
}

// selectMatches updates the names of the turn after a load, and adds new ones to the selection of the run.
func (s *Turns) selectMatches() {
	p := s.run.Project
	previous := s.names
	if s.names = s.matchAgain(p.Whole); slices.Equal(s.names, previous) {
		return
	}
	if group := find(p.Whole, previous[0]); group != nil && group.Footprint.Steps != nil { // its pattern had no match
		s.results[group.ID()] = model.Result{ID: group.ID(), Status: model.Stable, Reason: "its steps have rows of their own"}
	}
	s.call.Turns[s.index], s.run.Selection.Only = s.names, slices.Concat(s.run.Selection.Only, s.names)
	p.Manifest = p.Facts.Reselect(p.Whole, p.Manifest, p.Whole, s.run.Selection, nil)
}

// listTurns returns the turns of one item, which selects ids. The commands share a turn, and the groups with `steps` follow.
// A pattern skips its disabled matches, unless it has no other match.
func listTurns(m *model.Manifest, ids []string, expands func(*model.Resource) bool) (turns [][]string) {
	var commands []string
	for _, id := range ids {
		switch r := find(m, id); {
		case r != nil && r.IsDisabled():
		case r == nil || !expands(r):
			commands = append(commands, id)
		default:
			for _, item := range r.Footprint.Steps {
				if len(item) == 0 { // see SkipIfEmpty
					turns = append(turns, []string{id})
				} else {
					turns = append(turns, listTurns(m, item, expands)...)
				}
			}
		}
	}
	switch {
	case commands != nil:
		return slices.Insert(turns, 0, commands)
	case turns == nil: // this turn runs nothing, and says why
		return [][]string{ids[:1]}
	}
	return turns
}

// SkipIfEmpty ends the turn if it is for a pattern without matches, and reports whether it has done so. Such a turn has the name
// of the group, so that matchAgain can fill it.
func (s *Turns) SkipIfEmpty() bool {
	group := find(s.Manifest, s.names[0])
	if group == nil || group.Footprint.Steps == nil || group.IsDisabled() || isWaiting(group) {
		return false
	}
	s.results[group.ID()] = model.Result{ID: group.ID(), Status: model.Stable, Reason: "a pattern under steps matches no command"}
	s.explain(group.Name + ": " + s.results[group.ID()].Reason)
	return true
}

// isExpandable reports whether r is a group with `steps` whose items are all known.
func isExpandable(r *model.Resource) bool { return r.Footprint.Steps != nil && !awaitsFact(r) }

// awaitsFact reports whether the group, or the name of one of its items, depends on a fact that is not read.
func awaitsFact(group *model.Resource) bool {
	isUnnamed := func(id string) bool { return strings.Contains(id, "${") }
	return isWaiting(group) || slices.ContainsFunc(slices.Concat(group.Footprint.Steps...), isUnnamed)
}

// isWaiting reports whether r uses a fact that is not read.
func isWaiting(r *model.Resource) bool {
	_, waits := r.Spec.(*model.Waiting)
	return waits
}

// admitSteps refuses a selected group with `steps` that no turns have replaced. A walk would ignore the order of its items.
func (c *Call) admitSteps(group *model.Resource) *exit.Refusal {
	switch {
	case c == nil:
		return exit.Refuse(exit.Usage, "%s has steps, which only settle task runs: use settle task %[1]s, with --dry-run for a plan",
			group.Name)
	case awaitsFact(group) && c.IsNamed(group.ID()):
		return exit.Refuse(exit.Invalid, "%s: the steps of %s depend on a fact that cannot be read before the run: "+
			"run what the fact requires first, or move the condition to the commands", group.Pos, group.Name)
	}
	return nil
}

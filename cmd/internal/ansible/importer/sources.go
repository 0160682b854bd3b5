package importer

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
)

// Ansible evaluates a `set_fact` once, but settle evaluates the resulting variable anew in each task that reads it. This
// file finds tasks for which the variable's inputs ("sources") have different values.

// checkSources marks the task for a manual decision if it would compute a different value for name than the `set_fact` in
// setter did.
func (c *conversion) checkSources(name string, setter *draft) {
	for _, source := range c.follow(listNames(findPair(setter.vars, name))) {
		if c.isRebound(source, setter) || c.isOfOtherRole(source, setter) || c.isRegisteredAgain(source, name, setter) {
			c.decide("it reads " + name + ", which a set_fact has computed from another value of " + source +
				" than this task has, and each reader computes a variable anew: give the two values different names, or write the value of " + name + " out")
		}
	}
}

// listBindings returns the values that `vars`, role parameters or loops give to name, on t (which may be nil) or on the
// tasks that include d. It considers only plays that also use other. For a loop, it returns the whole list.
func listBindings(t *playbook.Task, d, other *draft, name string) (values []*yaml.Node) {
	seen := map[*draft]bool{}
	for open := []use{{t, d}}; len(open) > 0; open = open[1:] {
		at := open[0]
		switch {
		case at.Task != nil && isOfLoop(at.Task, name):
			values = append(values, at.Loop().Value)
		case at.Task != nil && findPair(at.Vars, name) != nil:
			values = append(values, findPair(at.Vars, name))
		case !seen[at.in]:
			seen[at.in] = true
			for _, u := range at.in.uses {
				if u.in.sharesPlay(other) {
					open = append(open, u)
				}
			}
		}
	}
	return values
}

// isRebound reports whether `vars`, role parameters or loops give name different values in this task than in setter.
func (c *conversion) isRebound(name string, setter *draft) bool {
	here, there := listBindings(c.Task, c.draft, setter, name), listBindings(nil, setter, c.draft, name)
	usual := c.listValues(c.draft, name)
	if name == "item" && there == nil { // `item` belongs to a Jinja for loop inside the value
		return false
	}
	isNew := func(n *yaml.Node, others []*yaml.Node) bool {
		if others == nil {
			return len(usual) == 0 || slices.ContainsFunc(listWinners(usual), func(v playbook.Value) bool { return !playbook.IsSame(v.Node, n) })
		}
		return !slices.ContainsFunc(others, func(other *yaml.Node) bool { return playbook.IsSame(other, n) })
	}
	return slices.ContainsFunc(here, func(n *yaml.Node) bool { return isNew(n, there) }) ||
		slices.ContainsFunc(there, func(n *yaml.Node) bool { return isNew(n, here) })
}

// listValues returns the definitions of name, except those in roles that share no play with d.
func (p *Project) listValues(d *draft, name string) []playbook.Value {
	return slices.DeleteFunc(slices.Clone(p.site.Values[name]), func(v playbook.Value) bool {
		return v.Role != "" && !slices.ContainsFunc(p.drafts, func(other *draft) bool { return other.Dir == v.Role && other.sharesPlay(d) })
	})
}

// listWinners returns the values with the highest Ansible precedence.
func listWinners(values []playbook.Value) []playbook.Value {
	return slices.DeleteFunc(slices.Clone(values), func(v playbook.Value) bool {
		return slices.ContainsFunc(values, func(other playbook.Value) bool { return other.Rank > v.Rank })
	})
}

// isOfOtherRole reports whether role variable files give name a different value in this task than in setter. At equal
// precedence, a role uses its own value.
func (c *conversion) isOfOtherRole(name string, setter *draft) bool {
	if setter.Dir == c.draft.Dir {
		return false
	}
	if name == "role_path" || name == "role_name" {
		return true
	}
	values := c.listValues(c.draft, name)
	winners := listWinners(values)
	for _, own := range winners {
		rivals := slices.DeleteFunc(slices.Clone(winners), func(v playbook.Value) bool { return v.Role == "" })
		switch {
		case c.isOwnValue(own) && own.Rank == playbook.Included: // this role's value is set after the set_fact, which may have read any other
			rivals = values
		case !c.isOwnValue(own) && own.Role != setter.Dir:
			continue
		}
		if slices.ContainsFunc(rivals, func(v playbook.Value) bool { return v.Role != own.Role && !playbook.IsSame(v.Node, own.Node) }) {
			return true
		}
	}
	return false
}

// isRegisteredAgain reports whether another task has registered source since the `set_fact` for name read it.
func (c *conversion) isRegisteredAgain(source, name string, setter *draft) bool {
	o, ok := c.findOrigin(source)
	if !ok || o.fact == "" {
		return false
	}
	return !slices.ContainsFunc(setter.steps, func(s *step) bool {
		return s.task.Module == "set_fact" && s.task.Argument(name) != nil && slices.Contains(s.needs, o.step)
	})
}

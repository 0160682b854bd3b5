package importer

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/cli/importer/playbook"
)

// Ansible computes a set_fact once, at its place. The variable that it becomes is computed by each reader. This
// file finds the readers for which one of its sources, the names in its value, means something else.

// checkSources makes a decision of a task that would compute another value of a variable than the set_fact in a draft did.
func (c *conversion) checkSources(name string, setter *draft) {
	for _, source := range c.follow(listNames(findPair(setter.vars, name))) {
		if c.isRebound(source, setter) || c.isOfOtherRole(source, setter) || c.isRegisteredAgain(source, name, setter) {
			c.decide("it reads " + name + ", which a set_fact has computed from another value of " + source +
				" than this task has, and each reader computes a variable anew: give the two values different names, or write the value of " + name + " out")
		}
	}
}

// listBindings returns the values that a task, which may be nil, or the uses above its draft give to a name. It
// leaves out the uses in plays that another draft is not part of. A loop stands for its items.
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

// isRebound reports whether vars, parameters or loops give a name other values here than in a draft.
func (c *conversion) isRebound(name string, setter *draft) bool {
	here, there := listBindings(c.Task, c.draft, setter, name), listBindings(nil, setter, c.draft, name)
	usual := c.listValues(c.draft, name)
	if name == "item" && there == nil { // then it is the variable of a for in the value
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

// listValues returns the values of a name, without those of the roles that share no play with a draft.
func (p *Project) listValues(d *draft, name string) []playbook.Value {
	return slices.DeleteFunc(slices.Clone(p.site.Values[name]), func(v playbook.Value) bool {
		return v.Role != "" && !slices.ContainsFunc(p.drafts, func(other *draft) bool { return other.Dir == v.Role && other.sharesPlay(d) })
	})
}

// listWinners returns the values that none of a higher rank replaces.
func listWinners(values []playbook.Value) []playbook.Value {
	return slices.DeleteFunc(slices.Clone(values), func(v playbook.Value) bool {
		return slices.ContainsFunc(values, func(other playbook.Value) bool { return other.Rank > v.Rank })
	})
}

// isOfOtherRole reports whether the files of roles give a name another value here than in a draft. Among values of one rank, a role sees its own.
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
		case c.isOwnValue(own) && own.Rank == playbook.Included: // the set_fact has come before it, and has seen any other value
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

// isRegisteredAgain reports whether a source is the result of another task than the one that the set_fact of a name has read.
func (c *conversion) isRegisteredAgain(source, name string, setter *draft) bool {
	o, ok := c.findOrigin(source)
	if !ok || o.fact == "" {
		return false
	}
	return !slices.ContainsFunc(setter.steps, func(s *step) bool {
		return s.task.Module == "set_fact" && s.task.Argument(name) != nil && slices.Contains(s.needs, o.step)
	})
}

package importer

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/model"
)

// A settle variable has one value for the whole run. So `set_fact` tasks are converted to a variable only if no task can
// read an intermediate value.

// assignment is one variable assignment in a `set_fact` task.
type assignment struct {
	*playbook.Task
	at    int // index of the task in its unit
	value *yaml.Node

	isDefault bool // the variable is set only if it is undefined
}

var ownDefault = model.Pattern(`^(\w+)\s*\|\s*(?:default|d)\(([^(),]*)\)$`)

// readFallback returns the default value from an assignment such as x: "{{ x | default(1) }}", or nil for any other form.
func readFallback(pair playbook.Pair) *yaml.Node {
	code, _ := wholeExpression(pair.Value.Value)
	if m := ownDefault().FindStringSubmatch(code); m != nil && m[1] == pair.Key {
		return str("{{ " + m[2] + " }}")
	}
	return nil
}

func readAssignment(t *playbook.Task, at int, pair playbook.Pair) assignment {
	isAsked := slices.ContainsFunc(t.When, func(c string) bool { return isUnset(t, c) == pair.Key })
	return assignment{Task: t, at: at, value: cmp.Or(readFallback(pair), pair.Value), isDefault: isAsked || readFallback(pair) != nil}
}

// planAssignments converts the `set_fact` tasks of d into d.vars. For each task that cannot be converted, it returns the
// reason.
func (p *Project) planAssignments(d *draft) map[*playbook.Task]string {
	var names []string
	byName := map[string][]assignment{}
	for at, t := range d.Tasks {
		for _, pair := range t.Arguments {
			if t.Module != "set_fact" || pair.Key == "cacheable" {
				continue
			}
			if byName[pair.Key] == nil {
				names = append(names, pair.Key)
			}
			byName[pair.Key] = append(byName[pair.Key], readAssignment(t, at, pair))
		}
	}
	firstRead, questions := p.listFirstReads(d), map[*playbook.Task]string{}
	for _, name := range names {
		value, question := p.combine(d, name, byName[name], firstRead)
		if value != nil {
			d.vars = append(d.vars, playbook.Pair{Key: name, Value: value})
			p.site.Values[name] = append(p.site.Values[name], playbook.Value{Node: value, Role: d.Dir, Rank: playbook.Included})
		}
		for _, a := range byName[name] {
			questions[a.Task] = cmp.Or(questions[a.Task], question)
		}
	}
	return questions
}

// listFirstReads maps each variable to the index of the first task that reads it. A `set_fact` that only tests whether its
// own variable is defined does not count.
func (p *Project) listFirstReads(d *draft) map[string]int {
	first := map[string]int{}
	for at, t := range slices.Backward(d.Tasks) {
		conditions := slices.DeleteFunc(slices.Clone(t.When), func(c string) bool { return t.Module == "set_fact" && isUnset(t, c) != "" })
		rest := *t
		rest.Arguments = slices.DeleteFunc(slices.Clone(t.Arguments), func(p playbook.Pair) bool { return t.Module == "set_fact" && readFallback(p) != nil })
		names := slices.Concat(listRead(&rest), listNamesInCode(strings.Join(conditions, " ")))
		if t.Module == "template" {
			names = append(names, p.readTemplate(filepath.Join(d.Dir, "templates", playbook.TextOf(t.Argument("src"))))...)
		}
		for _, name := range names {
			first[name] = at
		}
	}
	return first
}

var undefinedTest = model.Pattern(`^(?:(\w+) is (?:not defined|undefined)|not (\w+) is defined)$`)

// isUnset returns x if condition is the task's own "x is not defined" test and the task sets x. Otherwise it returns "".
func isUnset(t *playbook.Task, condition string) string {
	m := undefinedTest().FindStringSubmatch(condition)
	if m == nil || t.Argument(m[1]+m[2]) == nil || slices.Contains(t.When[:t.Inherited], condition) {
		return ""
	}
	return m[1] + m[2]
}

const assignOnce = ": a variable has one value for the whole run, so write it under vars as one expression"

// combine merges all assignments to name into one value, or returns the reason why it cannot. Both results are empty if the
// assignments never take effect.
func (p *Project) combine(d *draft, name string, all []assignment, firstRead map[string]int) (value *yaml.Node, question string) {
	areDefaults := !slices.ContainsFunc(all, func(a assignment) bool { return !a.isDefault })
	read, isRead := firstRead[name]
	isBorrower := func(other *draft) bool { return other.sharesPlay(d) && !slices.Contains(p.setBy[name], other) }
	isComputed := func(a assignment) bool { return a.Loop().Key != "" || len(a.Vars) > 0 || ansiblecfg.IsTemplate(name) }
	isOfFile := func(v playbook.Value) bool { return v.Rank != playbook.Included }
	switch {
	case slices.ContainsFunc(all, isComputed):
		return nil, "it sets " + name + " in a loop or with vars" + assignOnce
	case isRead && read <= all[len(all)-1].at, slices.ContainsFunc(p.readers[name], isBorrower):
		return nil, "it changes " + name + " after a task has read it" + assignOnce
	case areDefaults && p.hasDefault(d, name):
		return nil, ""
	case areDefaults && d.Play != nil && slices.ContainsFunc(p.listValues(d, name), isOfFile):
		return nil, "it sets " + name + " only where that has no value, and the vars of a play would replace the value that a file gives it: move the fallback into group_vars/all.yml, or delete it"
	case !areDefaults: // the last assignment that runs wins
		if question := p.findOtherValue(d, name, all); question != "" {
			return nil, question
		}
		all = slices.Clone(all)
		slices.Reverse(all)
	}
	if value = chooseValue(name, all); value == nil {
		return nil, "its value of " + name + " depends on a condition" + assignOnce
	}
	return value, ""
}

// findOtherValue returns the reason for a manual decision if the assignments conflict with another definition of name, or
// "".
func (p *Project) findOtherValue(d *draft, name string, all []assignment) string {
	isPartner := func(other *draft) bool { return other.Dir != d.Dir && other.sharesPlay(d) }
	alwaysRuns := func(a assignment) bool { return len(a.When) == 0 }
	switch {
	case slices.ContainsFunc(p.setBy[name], isPartner) && !slices.ContainsFunc(all, alwaysRuns):
		return "another role sets " + name + " too, and a condition decides which value holds" + assignOnce
	case slices.ContainsFunc(all, func(a assignment) bool { return a.isDefault }), p.isDefinedElsewhere(d, name):
		return "it replaces the value that " + name + " has from another place" + assignOnce + ", under a name of its own"
	}
	return ""
}

// hasDefault reports whether name is defined in the role's defaults/main or vars/main, or in the play's `vars`.
func (p *Project) hasDefault(d *draft, name string) bool {
	if d.Play != nil {
		return findPair(d.Play.Vars, name) != nil
	}
	return slices.ContainsFunc(slices.Concat(playbook.ListMainValues(d.Dir, "defaults"), playbook.ListMainValues(d.Dir, "vars")), func(path string) bool {
		return d.Role != "" && findPair(playbook.Pairs(playbook.ReadValues(path)), name) != nil
	})
}

// isDefinedElsewhere reports whether a variable file or a play defines name. Another role's `set_fact` does not count,
// because each role uses its own value.
func (p *Project) isDefinedElsewhere(d *draft, name string) bool {
	return slices.ContainsFunc(p.site.Values[name], func(v playbook.Value) bool {
		return v.Role == d.Dir || !slices.ContainsFunc(p.setBy[name], func(other *draft) bool { return other.Dir == v.Role })
	})
}

// chooseValue builds an expression that yields the value of the first assignment whose conditions are true. It returns nil
// if that cannot be expressed.
func chooseValue(name string, all []assignment) *yaml.Node {
	code := ""
	for _, a := range all {
		when := conjoin(slices.DeleteFunc(slices.Clone(a.When), func(c string) bool { return isUnset(a.Task, c) == name }))
		value := clone(a.value)
		if truth, ok := playbook.ReadTruth(value.Value); ok && slices.Contains([]string{"true", "false", "yes", "no"}, strings.ToLower(value.Value)) {
			value = word(fmt.Sprint(truth)) // `set_fact` converts these strings to booleans
		}
		if when == "" && code == "" && !hasForeignTag(value) {
			return value
		}
		operand, ok := toExpression(value)
		switch {
		case !ok || ansiblecfg.IsTemplate(when):
			return nil
		case when == "":
			return str("{{ " + code + operand + " }}")
		}
		code += operand + " if " + when + " else "
	}
	return str("{{ " + code + "undef() }}")
}

// checkAssigned marks the task for a manual decision if the `set_fact` variable name would have a different value than in
// Ansible.
func (c *conversion) checkAssigned(name string) {
	for _, d := range c.setBy[name] {
		switch {
		case findPair(d.vars, name) == nil || !d.sharesPlay(c.draft):
		case c.Uses == nil && findPair(c.Vars, name) != nil:
			c.decide("a set_fact wins over its variable " + name + ", and with would not: drop one of them")
		case d.isConditional && d.Dir != c.draft.Dir && !slices.Contains(c.setBy[name], c.draft):
			c.decide("it reads " + name + ", which the role " + d.Role + " sets only if its conditions hold: write the variable under vars of the play, with these conditions")
		default:
			c.checkSources(name, d)
		}
	}
}

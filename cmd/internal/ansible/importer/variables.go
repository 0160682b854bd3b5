package importer

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// This file tracks the variables that tasks register or set for later tasks.

// origin is the task that set a variable at run time.
type origin struct {
	*step
	fact      string // name of the `fact` that the task became, or ""
	isChanged bool   // `changed_when` overrides the result of `is changed`
}

// place returns the Ansible task's position as "file:line".
func (s *step) place() string { return fmt.Sprintf("%s:%d", s.task.Pos.File, s.task.Pos.Line) }

// gathered maps fact-gathering modules to the variables they set.
var gathered = map[string][]string{"package_facts": {"ansible_facts.packages"}, "service_facts": {"ansible_facts.services", "services"}}

// listDefined returns the variables that t sets, except through `include_vars`.
func listDefined(t *playbook.Task) []string {
	names := slices.Clone(gathered[t.Module])
	switch t.Module {
	case "getent":
		names = append(names, "getent_"+playbook.TextOf(t.Argument("database")))
	case "set_fact":
		for _, p := range t.Arguments {
			if p.Key != "cacheable" {
				names = append(names, p.Key)
			}
		}
	}
	if name := playbook.TextOf(t.Keyword("register")); name != "" {
		names = append(names, name)
	}
	return names
}

// listRead returns the variables that t may read, ignoring its conditions and template files.
func listRead(t *playbook.Task) []string {
	names := slices.Concat(listNamesInText(t.Free), listNames(t.Loop().Value))
	for _, p := range slices.Concat(t.Arguments, t.Vars) {
		if names = append(names, listNames(p.Value)...); p.Key == "that" {
			names = append(names, listNamesInCode(strings.Join(playbook.Texts(p.Value), " "))...)
		}
	}
	for _, n := range t.Environment {
		names = append(names, listNames(n)...)
	}
	return names
}

// follow returns names plus all variables that their values refer to, transitively.
func (c *conversion) follow(names []string) (all []string) {
	seen := map[string]bool{}
	for open := slices.Clone(names); len(open) > 0; open = open[1:] {
		name := open[0]
		if seen[name] {
			continue
		}
		seen[name], all = true, append(all, name)
		for _, v := range c.site.Values[name] {
			if v.Role == "" || v.Role == c.draft.Dir || !slices.ContainsFunc(c.site.Values[name], c.isOwnValue) {
				open = append(open, listNames(v.Node)...)
			}
		}
	}
	return all
}

func (c *conversion) isOwnValue(v playbook.Value) bool { return v.Role == c.draft.Dir }

// readTemplate returns the variables that a template file may read.
func (p *Project) readTemplate(path string) []string {
	if _, isKnown := p.texts[path]; !isKnown {
		text, _ := bounded.ReadFile(path, bounded.Text) // the test load reports read errors
		p.texts[path] = slices.Compact(slices.Sorted(slices.Values(listNamesInText(string(text)))))
	}
	return p.texts[path]
}

// findOrigin returns the task that sets the variable name at run time. It returns false for a static variable.
func (c *conversion) findOrigin(name string) (origin, bool) {
	if slices.ContainsFunc(c.Vars, func(p playbook.Pair) bool { return p.Key == name }) || name == c.loopVariable() {
		return origin{}, false
	}
	for d := c.draft; d != nil; d = c.byUnit[d.Parent] {
		if o, ok := d.local[name]; ok {
			return o, true
		}
	}
	o, ok := c.withheld[name]
	isOwn := slices.Contains(c.setBy[name], c.draft) || slices.ContainsFunc(c.site.Values[name], c.isOwnValue)
	o.fact = "" // a fact is not visible outside the type that declares it
	return o, ok && !isOwn
}

func (c *conversion) isLate(name string) bool {
	_, ok := c.findOrigin(name)
	return ok
}

// changeTest matches a condition such as "result is changed".
var changeTest = model.Pattern(`^\(?\s*(\w+)(?:\.changed(?: == [Tt]rue)?|\[.changed.\]| is changed|\s*\|\s*changed)\s*\)?$`)

// readChanges converts a command's condition "result is changed" to `subscribe` with `refreshonly`, so that the command
// runs like a handler.
func (c *conversion) readChanges() {
	if c.main == nil || c.main.typ != "exec" || c.isHandler {
		return
	}
	at := slices.IndexFunc(c.when, func(condition string) bool { return c.listChanging(condition) != nil })
	if at < 0 {
		return
	}
	references := &yaml.Node{Kind: yaml.SequenceNode}
	for _, source := range c.listChanging(c.when[at]) {
		if source.losesChange() {
			c.decide("it runs after the command at " + source.place() + " also if that fails, and a failure refreshes nothing in settle: give that command returns, and this one subscribe with refreshonly")
		}
		c.needs = append(c.needs, source)
		for _, e := range source.entries { // a reference to a templated name matches all loop items
			if !e.prepares {
				references.Content = append(references.Content, literal(e.typ+"#"+e.name))
			}
		}
	}
	if c.when = slices.Delete(slices.Clone(c.when), at, at+1); len(references.Content) == 1 {
		references = references.Content[0]
	}
	c.main.set("refreshonly", word("true"))
	c.main.set("subscribe", references)
	c.main.keepGuardsOnRefresh()
	c.step.remarks = slices.DeleteFunc(c.step.remarks, func(text string) bool { return text == alwaysRuns })
}

// losesChange reports whether s ignores a command's failure. Ansible registers that failure as a change, but settle
// triggers no subscriber.
func (s *step) losesChange() bool {
	e := s.entries[0]
	isSilent := e.get("unchanged") != nil || e.text("returns") == anyExitCode
	return s.runsCommand() && e.get("ignore_failure") != nil && !isSilent
}

// listChanging returns the steps tested by a condition such as "a is changed or b is changed", or nil for any other
// condition.
func (c *conversion) listChanging(condition string) (sources []*step) {
	for test := range strings.SplitSeq(strings.Join(strings.Fields(condition), " "), " or ") {
		m := changeTest().FindStringSubmatch(test)
		if m == nil {
			return nil
		}
		o, ok := c.draft.local[m[1]]
		if !ok || o.question != "" || o.fact != "" || o.isChanged || len(o.entries) == 0 {
			return nil
		}
		sources = append(sources, o.step)
	}
	return sources
}

// bindNames resolves the variables that the task reads, and marks the task for a manual decision if settle cannot supply
// Ansible's value.
func (c *conversion) bindNames() {
	code := strings.Join(c.when, " ")
	names := slices.Concat(listRead(c.Task), listNamesInCode(code))
	for _, path := range c.templates {
		names = append(names, c.readTemplate(path)...)
	}
	c.reads = c.follow(names)
	c.hideReader()
	c.late = slices.DeleteFunc(slices.Clone(c.when), func(condition string) bool { return !slices.ContainsFunc(listNamesInCode(condition), c.isLate) })
	for _, name := range c.reads {
		c.noteRead(name)
		o, ok := c.findOrigin(name)
		switch {
		case !ok:
			c.checkOtherPlay(name)
			c.checkAssigned(name)
			c.checkBeaten(name)
			c.checkShared(name)
		case o.question != "":
			c.isFollower = c.isFollower || c.question == ""
			c.decide(fmt.Sprintf("it reads %s, which the decision at %s gives", name, o.place()))
		case o.fact == "" || o.isMisread(code, name):
			c.isFollower, o.isBlamed = c.isFollower || c.question == "" && o.isBlamed, true
			c.decide(explainResult(name, o))
		case o.fact != name && (c.Module == "set_fact" || o.sharesCondition(c.when, name)):
			c.decide("it reads " + name + ", which several tasks register: give each its own name")
		case o.fact != name:
			c.with = append(c.with, playbook.Pair{Key: name, Value: str("{{ " + o.fact + " }}")})
		}
		if ok {
			c.needs = append(c.needs, o.step)
		}
	}
}

// sharesCondition reports whether a condition reads name and also applies to the task that registered name again. Ansible
// evaluated that condition once, on the include, with the earlier result.
func (o origin) sharesCondition(conditions []string, name string) bool {
	return slices.ContainsFunc(conditions, func(condition string) bool {
		return slices.Contains(o.task.When, condition) && slices.Contains(listNamesInCode(condition), name)
	})
}

// isMisread reports whether code tests a registered result that a `fact` reports differently: "changed", or "failed" under
// `failed_when: false`.
func (o origin) isMisread(code, name string) bool {
	tests := []string{".changed", " is changed", " is not changed"}
	if isFalse(o.task.Keyword("failed_when")) {
		tests = append(tests, ".failed", " is failed", " is not failed", " is succe")
	}
	return slices.ContainsFunc(tests, func(test string) bool { return strings.Contains(code, name+test) })
}

// noteRead records that the current role or play reads the variable name, to detect later tasks that change it.
func (c *conversion) noteRead(name string) {
	if !slices.Contains(c.readers[name], c.draft) {
		c.readers[name] = append(c.readers[name], c.draft)
	}
}

// explainResult returns the advice for a task that reads a registered result which no `fact` in the same role or play
// provides.
func explainResult(name string, o origin) string {
	read := fmt.Sprintf("it reads %s, the result of the task at %s: ", name, o.place())
	switch {
	case len(o.entries) > 0 && o.entries[0].typ == model.FactType && !o.entries[0].prepares:
		return read + "only the type of a fact can read it, and it has only its exit code and its output: declare it here too, or test those"
	case o.task.Module == "command" || o.task.Module == "shell":
		return read + "if that command changes nothing, make it a fact with format: result; or give this resource the guard onlyif or unless"
	}
	return read + "in place of its test for changed, give a command subscribe, with refreshonly or with a guard for its other reasons to run; another resource acts only if something differs anyway. Read any other value with a fact"
}

// checkOtherPlay marks the task for a manual decision if only another play sets the variable name.
func (c *conversion) checkOtherPlay(name string) {
	setters := c.setBy[name]
	isOwn := slices.ContainsFunc(c.Vars, func(p playbook.Pair) bool { return p.Key == name }) || slices.ContainsFunc(c.site.Values[name], c.isOwnValue)
	if len(setters) > 0 && setters[0].names != nil && !isOwn && !slices.ContainsFunc(setters, c.draft.sharesPlay) {
		c.decide("it reads " + name + ", which another play sets: move the value into group_vars")
	}
}

func (d *draft) sharesPlay(other *draft) bool {
	return slices.ContainsFunc(other.plays, func(play *draft) bool { return slices.Contains(d.plays, play) })
}

// define records the variables that the task sets.
func (c *conversion) define() {
	names := listDefined(c.Task)
	if c.Module == "include_vars" && c.question != "" {
		names = c.listIncluded()
	}
	for _, name := range names {
		isUnchanged := isFalse(c.Keyword("changed_when")) && c.has("exec") && c.main.typ == "exec" // converted to `unchanged: true`
		o := origin{step: c.step, isChanged: c.Keyword("changed_when") != nil && !isUnchanged}
		if c.main != nil && c.main.typ == model.FactType {
			o.fact = c.main.name
		}
		if c.Module == "set_fact" && c.question == "" && c.Argument(name) != nil {
			continue // converted to a static variable
		}
		c.draft.local[name], c.withheld[name] = o, o
	}
}

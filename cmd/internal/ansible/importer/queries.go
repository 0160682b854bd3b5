package importer

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// A settle `fact` runs only if an enabled resource reads it, whereas a failing registered command always fails an Ansible
// run. This file adds a `fail` entry that reads the fact, so that the command always runs.

// keepCheck adds a `fail` entry after a `fact` whose failure must stop the run, unless a later task is sure to read the
// fact.
func (c *conversion) keepCheck() {
	if !c.runsCommand() || !c.has(model.FactType) || c.main.get("returns") == nil {
		return
	}
	name := playbook.TextOf(c.Keyword("register"))
	for _, t := range c.draft.Tasks[slices.Index(c.draft.Tasks, c.Task)+1:] {
		if isSureToRead(t, name, c.When) {
			return
		}
		if slices.Contains(listDefined(t), name) {
			break
		}
	}
	e := &entry{typ: schema.Fail, name: c.claim(schema.Fail, c.title())}
	c.addPlace(e, append(slices.Clip(c.when), c.main.name+" is failed"), nil, c.with)
	c.entries = append(c.entries, e)
	c.remark("The fail below lets this command run, and end the run, also where nothing else reads its result.")
}

// shortCut matches the Jinja operators that short-circuit.
var shortCut = model.Pattern(`\b(and|or|if)\b`)

// isSureToRead reports whether t reads the variable name whenever the given conditions are true.
func isSureToRead(t *playbook.Task, name string, given []string) bool {
	if slices.Contains([]string{"debug", "set_fact", "include_vars", "meta", "stat"}, t.Module) || t.Keyword("register") != nil {
		return false // t may become no resource, or an unread fact
	}
	own := slices.DeleteFunc(slices.Clone(t.When), func(condition string) bool { return slices.Contains(given, condition) })
	if t.Module == "assert" {
		own = append(own, playbook.ListConditions(t.Argument("that"))...)
	}
	switch {
	case t.Loop().Key != "": // the loop may be empty
		return len(own) == 0 && isReadIn(t.Loop().Value.Value, name)
	case len(own) > 0:
		return !strings.Contains(own[0], " if ") && slices.Contains(listNamesInCode(shortCut().Split(own[0], 2)[0]), name)
	}
	return isReadIn(t.Free, name) || slices.ContainsFunc(t.Arguments, func(p playbook.Pair) bool { return isReadIn(p.Value.Value, name) })
}

// isReadIn reports whether rendering text always reads the variable name.
func isReadIn(text, name string) bool {
	names := listNamesInText(text)
	return slices.Contains(names, name) && !slices.ContainsFunc(names, shortCut().MatchString) && !strings.Contains(text, "{%")
}

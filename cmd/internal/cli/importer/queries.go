package importer

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/cli/importer/playbook"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// A fact runs only if a resource that is on reads it. In Ansible, the failure of a registered command ends the
// run whoever reads it. This file gives such a fact a reader that is on whenever the fact is.

// keepCheck adds a fail to a fact whose failure has to end the run, unless a later task is sure to read it.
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

// shortCut matches the words of Jinja that may leave a part of an expression unread.
var shortCut = model.Pattern(`\b(and|or|if)\b`)

// isSureToRead reports whether a task reads a name wherever some conditions hold.
func isSureToRead(t *playbook.Task, name string, given []string) bool {
	if slices.Contains([]string{"debug", "set_fact", "include_vars", "meta", "stat"}, t.Module) || t.Keyword("register") != nil {
		return false // it may be no resource, or a fact that nothing reads
	}
	own := slices.DeleteFunc(slices.Clone(t.When), func(condition string) bool { return slices.Contains(given, condition) })
	if t.Module == "assert" {
		own = append(own, playbook.ListConditions(t.Argument("that"))...)
	}
	switch {
	case t.Loop().Key != "": // it may have no item
		return len(own) == 0 && isReadIn(t.Loop().Value.Value, name)
	case len(own) > 0:
		return !strings.Contains(own[0], " if ") && slices.Contains(listNamesInCode(shortCut().Split(own[0], 2)[0]), name)
	}
	return isReadIn(t.Free, name) || slices.ContainsFunc(t.Arguments, func(p playbook.Pair) bool { return isReadIn(p.Value.Value, name) })
}

// isReadIn reports whether each rendering of a text reads a name.
func isReadIn(text, name string) bool {
	names := listNamesInText(text)
	return slices.Contains(names, name) && !slices.ContainsFunc(names, shortCut().MatchString) && !strings.Contains(text, "{%")
}

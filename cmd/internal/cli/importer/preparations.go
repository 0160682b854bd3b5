package importer

import (
	"slices"
	"strings"
)

// This file has the entries that come before the resource of a task, where a module does more than any property.

// addBefore adds an entry before the resource of the task. Its name says what it is for.
func (c *conversion) addBefore(typ, purpose string) *entry {
	e := &entry{typ: typ, name: c.claim(typ, c.title()+" ("+purpose+")")}
	c.entries = slices.Insert(c.entries, slices.Index(c.entries, c.main), e)
	return e
}

// prepare is addBefore for an entry whose change notifies nobody.
func (c *conversion) prepare(typ, purpose string) *entry {
	e := c.addBefore(typ, purpose)
	e.prepares = true
	return e
}

// prepareFolder adds a directory with the owner and the group of the task's resource.
func (c *conversion) prepareFolder(path string) *entry {
	e := c.prepare("file", "directory")
	e.set("path", str(path))
	e.set("ensure", str("directory"))
	for _, property := range []string{"owner", "group"} {
		if n := c.main.get(property); n != nil {
			e.set(property, n)
		}
	}
	return e
}

// failIf fails the task where the module refuses and the resource would act. test holds the arguments of the program test.
func (c *conversion) failIf(reason, test string) {
	if c.IgnoreErrors != "" || c.Keyword("failed_when") != nil { // the run may go on
		for _, e := range c.entries {
			e.set("unless", str("test "+test))
		}
	}
	e := c.prepare("exec", "fails if "+reason)
	e.set("command", str("false"))
	e.set("unless", str("test "+negateTest(test))) // with onlyif, a saved plan would stop once another role has made the path
	e.set("undo", str("skip"))
}

// negateTest returns the arguments with which the program test gives the other answer.
func negateTest(test string) string {
	if rest, ok := strings.CutPrefix(test, "! "); ok && !strings.Contains(rest, " -o ") {
		return rest
	}
	return "! '(' " + test + " ')'"
}

// isDeclared reports whether a path exists whenever the task runs: every machine has it, or an earlier task of the unit makes it.
func (c *conversion) isDeclared(path string) bool {
	if slices.Contains(systemFolders(), path) {
		return true
	}
	isMaker := func(s *step) bool {
		isNarrower := slices.ContainsFunc(s.task.When, func(condition string) bool { return !slices.Contains(c.When, condition) })
		if isNarrower || s.task.Loop().Key != "" || s.task.IgnoreErrors != "" {
			return false
		}
		return slices.ContainsFunc(s.entries, func(e *entry) bool {
			mayBeMissing := e.text("ensure") == "absent" || e.get("onlyif") != nil
			return e.typ == "file" && e.text("path") == path && !mayBeMissing
		})
	}
	return slices.ContainsFunc(c.draft.steps, isMaker)
}

// parentOf returns the directory of a path, which may have Jinja.
func parentOf(path string) string {
	at := strings.LastIndexByte(path, '/')
	if at >= 0 && !strings.ContainsAny(path[at:], "{}") {
		return path[:max(at, 1)]
	}
	return filterText(path, "dirname")
}

// quoteComputed is quote for a path that may have statements of Jinja.
func quoteComputed(path string) string {
	if strings.Contains(path, "{%") {
		return filterText(path, "quote")
	}
	return quote(path)
}

// filterText returns a template that passes a text, which may have Jinja, through a filter.
func filterText(text, filter string) string {
	if code, ok := toExpression(str(text)); ok {
		return "{{ " + code + " | " + filter + " }}"
	}
	return "{% filter " + filter + " %}" + text + "{% endfilter %}"
}

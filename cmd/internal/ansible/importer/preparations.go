package importer

import (
	"slices"
	"strings"
)

// This file adds helper resources before a task's main resource, for module behavior that no settle property covers.

// addBefore inserts a helper resource before the task's main resource, with purpose in its name.
func (c *conversion) addBefore(typ, purpose string) *entry {
	e := &entry{typ: typ, name: c.claim(typ, c.title()+" ("+purpose+")")}
	c.entries = slices.Insert(c.entries, slices.Index(c.entries, c.main), e)
	return e
}

// prepare is addBefore for a resource whose change triggers no handler.
func (c *conversion) prepare(typ, purpose string) *entry {
	e := c.addBefore(typ, purpose)
	e.prepares = true
	return e
}

// prepareFolder adds a directory resource with the main resource's owner and group.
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

// failIf adds an `exec` that fails when the test(1) expression test is true. It covers cases where Ansible fails but settle
// would make the change.
func (c *conversion) failIf(reason, test string) {
	if c.IgnoreErrors != "" || c.Keyword("failed_when") != nil { // the run may continue after the failure, so skip the change too
		for _, e := range c.entries {
			e.set("unless", str("test "+test))
		}
	}
	e := c.prepare("exec", "fails if "+reason)
	e.set("command", str("false"))
	e.set("unless", str("test "+negateTest(test))) // `onlyif` would abort a saved plan if another role creates the path
	e.set("undo", str("skip"))
}

// negateTest negates a test(1) expression.
func negateTest(test string) string {
	if rest, ok := strings.CutPrefix(test, "! "); ok && !strings.Contains(rest, " -o ") {
		return rest
	}
	return "! '(' " + test + " ')'"
}

// isDeclared reports whether path is sure to exist when the task runs: it is a standard directory, or an earlier task in
// the same role or play creates it.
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

// parentOf returns the parent directory of a path that may contain Jinja.
func parentOf(path string) string {
	at := strings.LastIndexByte(path, '/')
	if at >= 0 && !strings.ContainsAny(path[at:], "{}") {
		return path[:max(at, 1)]
	}
	return filterText(path, "dirname")
}

// quoteComputed is like quote, but also handles Jinja statements ({% … %}).
func quoteComputed(path string) string {
	if strings.Contains(path, "{%") {
		return filterText(path, "quote")
	}
	return quote(path)
}

// filterText returns a template that applies a Jinja filter to text, which may itself contain Jinja.
func filterText(text, filter string) string {
	if code, ok := toExpression(str(text)); ok {
		return "{{ " + code + " | " + filter + " }}"
	}
	return "{% filter " + filter + " %}" + text + "{% endfilter %}"
}

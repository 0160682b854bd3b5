package importer

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/providers/bounded"
)

// This file keeps variables set by `no_log` tasks out of plan output.

// noteHidden records the variables that the task sets if it has `no_log`.
func (c *conversion) noteHidden() {
	var names []string
	switch {
	case !c.isHidden():
	case c.Module == "set_fact":
		names = listDefined(c.Task)
	case c.Module == "include_vars":
		paths := c.listVarsFiles().paths
		names = listNamesIn(c.draft.Dir, paths)
		names = slices.Concat(names, listNamesIn(c.site.Dir, paths), listNamesIn(filepath.Join(c.site.Dir, "vars"), paths))
	}
	for _, name := range names {
		c.hidden[name] = true
	}
}

// includingTag matches a Jinja include, import or lookup, which may read more variables. It captures a literal template
// name.
var includingTag = model.Pattern(`\{%[-+]?\s*(?:include|import|from|extends)\b\s*(?:['"]([^'"]+)['"]\s*(?:[-+]?%\}|as\b|import\b|with|ignore\b))?` +
	`|\b(?:lookup|query|q)\(\s*['"](?:ansible\.builtin\.)?(?:template|vars)['"]`)

// mayReadHidden reports whether the task may read a variable set by a `no_log` task, including through nested templates.
func (c *conversion) mayReadHidden() bool {
	if len(c.hidden) == 0 {
		return false
	}
	names, paths := slices.Clone(c.reads), slices.Clone(c.templates)
	for i := 0; i < len(paths); i++ {
		text, _ := bounded.ReadFile(paths[i], bounded.Text) // the test load reports read errors
		for _, m := range includingTag().FindAllStringSubmatch(string(text), -1) {
			found := c.findIncluded(paths[i], m[1])
			if len(found) == 0 {
				return true
			}
			paths = append(paths, slices.DeleteFunc(found, func(path string) bool { return slices.Contains(paths, path) })...)
		}
		names = append(names, c.readTemplate(paths[i])...)
	}
	return slices.ContainsFunc(c.follow(names), func(name string) bool { return c.hidden[name] })
}

// findIncluded returns the files that an include of name in template may resolve to.
func (c *conversion) findIncluded(template, name string) (paths []string) {
	for _, dir := range []string{filepath.Dir(template), filepath.Join(c.draft.Dir, "templates"), c.draft.Dir, filepath.Join(c.site.Dir, "templates"), c.site.Dir} {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && !info.IsDir() {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(paths)))
}

// hideReader turns on `no_log` if the task may read a variable set by a `no_log` task.
func (c *conversion) hideReader() {
	if c.main == nil || !c.mayReadHidden() {
		return
	}
	if c.NoLog = "true"; c.Uses != nil {
		c.remark("It reads a variable of a task with no_log, so all its new files without a mode get 0600. Ansible gave them 0644.")
	}
	if c.main.unset("message"); c.main.typ == model.FactType && c.main.get("command") != nil {
		c.main.set("secret", word("true"))
	}
}

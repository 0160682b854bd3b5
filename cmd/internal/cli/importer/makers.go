package importer

import (
	"path"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
)

// This file ties the guards that the import adds to the earlier tasks which may change their answer.
// In a plan a guard tests the host as it is, and only a require makes that answer a "may run".

// requireMakers gives each step with a test of a path its require. It runs before each rendering, because a decision cannot be required.
func (p *Project) requireMakers(d *draft) {
	for at, s := range d.steps {
		if s.question != "" || !s.testsPath() {
			continue
		}
		earlier := listNameable(d.steps, at)
		c := &conversion{Project: p, Task: s.task, step: s, draft: d}
		makers := slices.DeleteFunc(earlier, func(e *entry) bool { return !e.isUnforeseen() && !c.sharesPath(e) })
		s.require(makers)
	}
}

// testsPath reports whether the import has given a guard to a step that is about files.
func (s *step) testsPath() bool {
	isAboutFiles := slices.ContainsFunc(s.entries, func(e *entry) bool { return e.listPaths() != nil })
	return isAboutFiles && slices.ContainsFunc(s.entries, (*entry).hasGuard)
}

func (e *entry) hasGuard() bool { return e.get("onlyif") != nil || e.get("unless") != nil }

// require lets the first entry of a step require some makers, and hands the doubt on to the entries that need it.
func (s *step) require(makers []*entry) {
	isUnforeseen := slices.ContainsFunc(makers, (*entry).isUnforeseen)
	for _, e := range s.entries {
		e.unset("require")
		needsThem := isUnforeseen || e.hasGuard()
		if len(makers) == 0 || !needsThem || e.typ == model.FactType {
			continue
		}
		references := &yaml.Node{Kind: yaml.SequenceNode}
		for _, maker := range makers {
			references.Content = append(references.Content, literal(maker.typ+"#"+maker.name))
		}
		if len(makers) == 1 {
			references = references.Content[0]
		}
		e.set("require", references)
		if e.isNameable() {
			makers = []*entry{e}
		}
	}
}

// listNameable returns the entries before a step for which a reference finds no later entry, which would change the order.
func listNameable(steps []*step, at int) (entries []*entry) {
	taken := map[model.Ref]bool{}
	for i, s := range slices.Backward(steps) {
		for _, e := range slices.Backward(s.listEntries()) {
			ref := model.Ref{Type: e.typ, Name: e.name}
			if i < at && !taken[ref] && e.isNameable() {
				entries = append(entries, e)
			}
			taken[ref] = true
		}
	}
	slices.Reverse(entries)
	return entries
}

// isNameable reports whether the name of an entry is no pattern.
func (e *entry) isNameable() bool { return !strings.Contains(e.name, "*") }

// isUnforeseen reports whether an entry may make files of which a plan knows nothing.
func (e *entry) isUnforeseen() bool {
	if e.typ == "exec" {
		return !e.prepares && e.get("unchanged") == nil
	}
	return slices.Contains([]string{"archive", "git", "package", "pip", "user"}, e.typ)
}

// listPaths returns the paths that an entry is about.
func (e *entry) listPaths() (paths []string) {
	for _, property := range []string{"path", "target", "extract_parent"} {
		if text := e.text(property); text != "" {
			paths = append(paths, text)
		}
	}
	return paths
}

// sharesPath reports whether an entry may make or remove a path of the task, or a directory above it.
func (c *conversion) sharesPath(maker *entry) bool {
	if maker.typ != "file" && maker.get("create") == nil {
		return false
	}
	made := c.guess(maker.text("path"))
	isRelated := func(text string) bool { return mayLeadTo(made, c.guess(text)) || mayLeadTo(c.guess(text), made) }
	return slices.ContainsFunc(c.entries, func(e *entry) bool { return slices.ContainsFunc(e.listPaths(), isRelated) })
}

// mayLeadTo reports whether a path may be another one, or a directory above it. It looks only at the last name, because the rest is often computed.
func mayLeadTo(upper, lower string) bool {
	name := path.Base(upper)
	return strings.ContainsAny(name, "{}") || slices.Contains(strings.Split(lower, "/"), name)
}

package importer

import (
	"path"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
)

// The importer adds guards (`onlyif`, `unless`) that test paths. A plan evaluates a guard before earlier resources have
// created the path. This file adds a `require` on those resources ("makers"), so that the plan reports "may run" instead.

// requireMakers makes each step that tests a path require the earlier resources that may create the path. It reruns before
// each rendering, because a task that became a manual decision cannot be required.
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

// testsPath reports whether s manages a path and has an `onlyif` or `unless` guard.
func (s *step) testsPath() bool {
	isAboutFiles := slices.ContainsFunc(s.entries, func(e *entry) bool { return e.listPaths() != nil })
	return isAboutFiles && slices.ContainsFunc(s.entries, (*entry).hasGuard)
}

func (e *entry) hasGuard() bool { return e.get("onlyif") != nil || e.get("unless") != nil }

// require makes the first affected entry of s require makers, and chains the later affected entries to it, so that a plan's
// "may run" propagates.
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

// listNameable returns the entries before steps[at] that `require` can refer to. It omits an entry if a later one has the
// same type and name, because requiring both would change the order.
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

// isNameable reports whether e's name is free of wildcards.
func (e *entry) isNameable() bool { return !strings.Contains(e.name, "*") }

// isUnforeseen reports whether e may create files that a plan cannot predict.
func (e *entry) isUnforeseen() bool {
	if e.typ == "exec" {
		return !e.prepares && e.get("unchanged") == nil
	}
	return slices.Contains([]string{"archive", "git", "package", "pip", "user"}, e.typ)
}

func (e *entry) listPaths() (paths []string) {
	for _, property := range []string{"path", "target", "extract_parent"} {
		if text := e.text(property); text != "" {
			paths = append(paths, text)
		}
	}
	return paths
}

// sharesPath reports whether maker may create or remove one of the task's paths, or a parent directory.
func (c *conversion) sharesPath(maker *entry) bool {
	if maker.typ != "file" && maker.get("create") == nil {
		return false
	}
	made := c.guess(maker.text("path"))
	isRelated := func(text string) bool { return mayLeadTo(made, c.guess(text)) || mayLeadTo(c.guess(text), made) }
	return slices.ContainsFunc(c.entries, func(e *entry) bool { return slices.ContainsFunc(e.listPaths(), isRelated) })
}

// mayLeadTo reports whether the path upper may equal or contain lower. It compares only upper's base name, because the rest
// is often templated.
func mayLeadTo(upper, lower string) bool {
	name := path.Base(upper)
	return strings.ContainsAny(name, "{}") || slices.Contains(strings.Split(lower, "/"), name)
}

package eval

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/internal/levels"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// level is the name of a level that may hold on this machine.
type level struct {
	name string
	node *yaml.Node // the entry of the hierarchy
}

// listLevels evaluates the entries of a hierarchy. An entry whose expression leads
// to nothing is no level here.
func (e *Env) listLevels(h *levels.Hierarchy) []level {
	var list []level
	f := newFrame(h.File, "hierarchy")
	for _, n := range h.Order {
		before := e.sink.Count()
		if e.followNode(f, n, nil); e.sink.Count() > before {
			continue
		}
		var found Found
		v, ok := e.evaluateNode(f, n, &found)
		if e.RefuseOwnFacts(f, n, found); !ok {
			continue
		}
		name, isText := value.Text(v)
		switch {
		case !isText:
			e.refuse(f, n, "want the name of a level, got "+value.Describe(v), "name one value in it")
		case slices.ContainsFunc(list, func(l level) bool { return l.name == name }): // a level counts once
		case e.checkLevelName(f, n, name):
			list = append(list, level{name, n})
		}
	}
	return list
}

// checkLevelName refuses a name of a level that cannot be written in one line.
func (e *Env) checkLevelName(f Frame, n *yaml.Node, name string) bool {
	if strings.ContainsAny(name, "\r\n\x00") {
		e.refuse(f, n, fmt.Sprintf("the name of a level has a line break: %s", parse.Quote(name)), "a level is one line of text")
		return false
	}
	return true
}

// variablesOf returns the variables that the entries of a hierarchy depend on, with
// the entry that names each.
func (e *Env) variablesOf(h *levels.Hierarchy) map[*variable]*yaml.Node {
	all := map[*variable]*yaml.Node{}
	var visit func(n, entry *yaml.Node)
	var fix func(v *variable, entry *yaml.Node)
	fix = func(v *variable, entry *yaml.Node) {
		if all[v] = entry; v.fallback != nil {
			visit(v.fallback, entry)
		}
		for _, name := range v.deferred().Names() {
			if other := e.vars.byName[name]; other != nil && all[other] == nil {
				fix(other, entry)
			}
		}
	}
	visit = func(n, entry *yaml.Node) {
		for x := range expressions.Paths(n) {
			v := e.vars.byName[x.Path[0]]
			if x.Root != "var" || v == nil || all[v] != nil {
				continue
			}
			fix(v, entry)
		}
	}
	for _, n := range h.Order {
		visit(n, n)
	}
	return all
}

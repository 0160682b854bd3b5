package eval

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// hierarchy is the order in which levels override variables.
type hierarchy struct {
	file  *parse.File
	order []*yaml.Node     // texts, mostly with expressions
	merge string           // how the levels combine
	forms []*regexp.Regexp // match the names of all levels that may hold on some machine
}

// The ways to combine levels.
const (
	mergeFirst    = "first"    // only the first level that exists counts
	mergeVariable = "variable" // each variable comes from the first level that has it
	mergeDeep     = "deep"     // all levels are merged into the default
)

// readHierarchy reads the key hierarchy of a file. It returns nil when the file has
// none or after reporting why it cannot be used.
func (e *Env) readHierarchy(file *parse.File) *hierarchy {
	order := parse.Lookup(file.Root, "hierarchy")
	if order == nil {
		return nil
	}
	h := &hierarchy{file: file, merge: mergeFirst}
	f := newFrame(file, "hierarchy")
	if order.Kind == yaml.MappingNode {
		if order, h.merge = e.readOrder(f, order); order == nil {
			return nil
		}
	}
	switch {
	case order.Kind != yaml.SequenceNode:
		_, _ = e.reader(f).RefuseForm(order, "a list of levels", `write them in brackets: ["family:${host.family}"]`)
		return nil
	case len(order.Content) > entry.MaxLevels:
		e.refuse(f, order, fmt.Sprintf("a hierarchy of more than %d levels", entry.MaxLevels), `write one entry for many, such as "host:${host.hostname}"`)
		return nil
	case len(order.Content) == 0 && !e.ccm:
		e.refuse(f, order, "a hierarchy without levels", "name a level, or drop the hierarchy")
		return nil
	}
	for _, item := range order.Content {
		if item = parse.Target(item); item.Kind != yaml.ScalarNode || parse.IsNull(item) {
			_, _ = e.reader(f).RefuseForm(item, "the name of a level", "")
			continue
		}
		h.order = append(h.order, item)
		if p, err := regexp.Compile(levelPattern(item.Value)); err == nil { // a name that is not UTF-8 is no level
			h.forms = append(h.forms, p)
		}
	}
	return h
}

// readOrder reads a hierarchy that is a map: its list of levels, and how they combine.
// The list is nil after it has reported that there is none.
func (e *Env) readOrder(f Frame, n *yaml.Node) (order *yaml.Node, merge string) {
	merge = mergeFirst
	for key, under := range parse.Pairs(n) {
		switch key.Value {
		case "order":
			order = under
		case "merge":
			choices := []string{mergeFirst, mergeDeep, mergeVariable}
			if e.ccm {
				choices = choices[:2]
			}
			if choice, ok := e.reader(f.In("hierarchy.merge")).ReadChoice(under, &model.Property{Name: "merge", Choices: choices}); ok {
				merge = choice.Text
			}
		default:
			meant := schema.Near(key.Value, []string{"order", "merge"}, schema.ChoiceSynonyms)
			e.refuse(f, key, "unknown key "+parse.Quote(key.Value), cmp.Or(entry.DidYouMean(meant), "a hierarchy has order and merge"))
		}
	}
	if order == nil {
		e.refuse(f, n, "a hierarchy without order", "write order: with a list of levels")
	}
	return order, merge
}

// levelPattern returns a pattern for the names that an entry of the hierarchy can have on any
// machine: its expressions stand for any text.
func levelPattern(written string) string {
	var pattern strings.Builder
	parts, _ := value.Widest().Parse(written)
	for _, p := range parts {
		if p.Expr != nil {
			pattern.WriteString(".*")
		} else {
			pattern.WriteString(regexp.QuoteMeta(p.Text))
		}
	}
	return "^" + pattern.String() + "$"
}

// mayHold reports whether a level has the form of an entry.
func (h *hierarchy) mayHold(level string) bool {
	return slices.ContainsFunc(h.forms, func(p *regexp.Regexp) bool { return p.MatchString(level) })
}

// suggestLevel returns the level that a misspelled name stands for, such as common for comon, or
// family:debian for famly:debian and family/debian. It returns "" for other names.
func (h *hierarchy) suggestLevel(name string) string {
	end := strings.IndexAny(name, ":/-_.")
	for _, n := range h.order {
		prefix, _, hasValue := strings.Cut(n.Value, "${")
		switch {
		case !hasValue && spelling.Suggest(name, []string{prefix}) != "":
			return prefix
		case hasValue && end > 0 && len(prefix) > 1 && spelling.Suggest(name[:end], []string{prefix[:len(prefix)-1]}) != "" && h.mayHold(prefix+name[end+1:]):
			return prefix + name[end+1:]
		}
	}
	return ""
}

// hasDirectory reports whether the files of some levels are below a directory of this name.
func (h *hierarchy) hasDirectory(name string) bool {
	return slices.ContainsFunc(h.order, func(n *yaml.Node) bool { return strings.HasPrefix(n.Value, name+"/") })
}

// warnOfLevel warns of a level under overrides that no entry of the hierarchy can name.
func (e *Env) warnOfLevel(f Frame, h *hierarchy, level *yaml.Node) {
	if h == nil || len(h.order) == 0 || !e.sink.Spend(f.File.Pos(level), budget.Steps, len(h.forms)*len(level.Value)) || h.mayHold(level.Value) {
		return
	}
	var written []string
	for _, n := range h.order {
		written = append(written, n.Value)
	}
	e.sink.Warn(f.Problem(f.File.Pos(level), fmt.Sprintf("the level %s never holds: no entry of the hierarchy has this form", parse.Quote(level.Value)), "the hierarchy has "+strings.Join(written, ", ")))
}

// level is the name of a level that may hold on this machine.
type level struct {
	name string
	node *yaml.Node // the entry of the hierarchy
}

// listLevels evaluates the entries of a hierarchy. An entry whose expression leads
// to nothing is no level here.
func (e *Env) listLevels(h *hierarchy) []level {
	var levels []level
	f := newFrame(h.file, "hierarchy")
	for _, n := range h.order {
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
		case slices.ContainsFunc(levels, func(l level) bool { return l.name == name }): // a level counts once
		case e.checkLevelName(f, n, name):
			levels = append(levels, level{name, n})
		}
	}
	return levels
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
func (e *Env) variablesOf(h *hierarchy) map[*variable]*yaml.Node {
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
	for _, n := range h.order {
		visit(n, n)
	}
	return all
}

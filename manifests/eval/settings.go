package eval

import (
	"cmp"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// settings finds the values from outside that a text depends on: see model.Manifest.Settings. It
// reads names and evaluates nothing, so it also finds those in a branch that is not taken.
type settings struct {
	values     map[string]string
	environ    outside.Environ // of its own, because a value that is read here is inserted nowhere
	levels     []*yaml.Node    // of the hierarchy
	byText     map[scopedText][]string
	byVariable map[*variable][]string
	matches    map[string][][]string // of settingName, by the texts of types
}

type scopedText struct {
	scope *Scope
	text  string
}

// settingName matches a variable, an environment variable or a fact in an expression or a condition.
var settingName = model.Pattern(`(?:^|[^.\w]|\braw\.)(var|env|host|inventory|output)(?:\??\.|\[["'])([\w-]+)`)

// Settings returns every setting that AddSettings and AddCondition have come across.
func (e *Env) Settings() map[string]string { return e.settings.values }

// AddSettings returns names with the settings of the expressions in nodes, which may be nil.
// It does not write to names.
func (e *Env) AddSettings(names []string, s *Scope, nodes ...*yaml.Node) []string {
	for _, n := range nodes {
		if n == nil || e.sink.Count() > 0 {
			continue
		}
		if n = parse.Target(n); value.MayHaveExpression(n.Value) {
			names = e.AddCondition(names, s, n.Value)
		}
		names = e.AddSettings(names, s, n.Content...)
	}
	return names
}

// AddCondition is AddSettings for the text of a condition.
func (e *Env) AddCondition(names []string, s *Scope, text string) []string {
	if text == "" || e.sink.Count() > 0 {
		return names
	}
	if s.IsClosed() { // each instance has the same texts, and meets them once
		matches, known := e.settings.matches[text]
		if !known {
			matches = settingName().FindAllStringSubmatch(text, -1)
			e.settings.matches = entry.Put(e.settings.matches, text, matches)
		}
		for _, m := range matches {
			if m[1] != "var" || m[2] != "name" { // the instance has the settings of its name
				names = unite(names, e.followSetting(s, m[1], m[2]))
			}
		}
		return names
	}
	key := scopedText{s, text}
	own, known := e.settings.byText[key]
	if !known {
		for _, m := range settingName().FindAllStringSubmatch(text, -1) {
			own = unite(own, e.followSetting(s, m[1], m[2]))
		}
		e.settings.byText = entry.Put(e.settings.byText, key, own)
	}
	return unite(names, own)
}

func (e *Env) followSetting(s *Scope, root, name string) []string {
	first, _, _ := strings.Cut(name, "-") // in code the dash may be a minus
	if root == value.OutputRoot {
		return e.outputs.listSettings(name)
	}
	if root == "host" {
		if e.findFact(s, first) == nil {
			return nil
		}
		e.settings.values = entry.Put(e.settings.values, "host."+first, "")
		return []string{"host." + first}
	}
	if root == "inventory" { // a run with --ssh or --local knows no groups
		if inv := e.givenInventory(); inv == nil || !inv.IsListed {
			e.settings.values = entry.Put(e.settings.values, root, "")
			return nil
		}
		e.settings.values = entry.Put(e.settings.values, root, "given")
		return []string{root}
	}
	if root == "env" {
		e.settings.environ.List = e.environ.List
		text, _ := e.settings.environ.Get(first)
		e.settings.values = entry.Put(e.settings.values, "env."+first, text)
		return []string{"env." + first}
	}
	for _, name := range []string{name, first} {
		if v := e.vars.find(s, name); v != nil {
			return e.listSettingsOf(v)
		}
	}
	if roleOf(s) != nil && e.edition >= 3 {
		if v := e.findForRole(s, name); v != nil {
			return e.listSettingsOf(v.seenFrom(s))
		}
	}
	return nil
}

func (e *Env) listSettingsOf(v *variable) []string {
	names, known := e.settings.byVariable[v]
	if known {
		return names
	}
	e.settings.byVariable = entry.Put(e.settings.byVariable, v, nil) // the hierarchy leads back to its variables
	name := "var." + v.name
	if v.isSetting {
		e.settings.values, names = entry.Put(e.settings.values, name, "given"), []string{name}
	} else if _, known := e.settings.values[name]; !known {
		e.settings.values = entry.Put(e.settings.values, name, "")
	}
	for _, name := range v.deferred().Names() {
		names = unite(names, e.followSetting(cmp.Or(v.seenIn, v.scope), "var", name))
		if name == "group_names" || name == "groups" || name == "hostvars" {
			names = unite(names, e.followSetting(nil, "inventory", name))
		}
	}
	if v.from != nil && e.edition >= 3 {
		names = unite(names, e.listSettingsOf(v.from))
	}
	if v.given.value == nil {
		for _, source := range v.sources() {
			names = e.AddSettings(names, v.frame(source.file).Scope, source.node)
		}
		names = e.AddSettings(names, nil, e.settings.levels...)
	}
	e.settings.byVariable[v] = names
	return names
}

// unite returns the union of two sorted lists, and writes to neither.
func unite(a, b []string) []string {
	switch {
	case len(b) == 0:
		return a
	case len(a) == 0:
		return b
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

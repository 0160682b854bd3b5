package eval

import (
	"cmp"
	"path/filepath"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/rolevars"
	"github.com/settle-cm/settle/manifests/internal/settings"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// hasTasks reports whether s belongs to a type with `expressions: jinja`, whose resources are written like Ansible tasks.
func (s *Scope) hasTasks() bool { return s.IsClosed() && cmp.Or(s.outer, s).isJinja }

func (d *Declared) isPlay() bool { return d.scope.play != nil }

// declareTasks declares the facts and the `vars` of a type with `expressions: jinja`. The `vars` are read like a role's
// defaults.
func (e *Env) declareTasks(s Source, d *Declared) {
	d.scope.isJinja = true
	d.scope.role = cmp.Or(d.scope.role, &role{Role: &d.values, name: filepath.Base(s.Dir)})
	file, rank := asAnsible(s.File), rolevars.Default
	if file.Root = parse.Lookup(s.Root, "vars"); s.IsPlay {
		rank = rolevars.Vars
	}
	if file.Root != nil && file.Root.Kind == yaml.MappingNode {
		for key, n := range parse.Pairs(file.Root) {
			e.declareByRole(s, s.File, file, key, n)
		}
		d.export(rank, outside.Parsed{File: file}, false)
	}
	s.Scope = d.scope
	e.declareFactsOf(s, s.Facts)
}

// placeInPlay returns the copy of r that belongs to the innermost enclosing type with `play: true`, or r itself if there is
// no such type.
func (s *Scope) placeInPlay(r *role) *role {
	for s.IsClosed() && cmp.Or(s.outer, s).play == nil && s.caller != nil {
		s = s.caller.Scope
	}
	if !s.IsClosed() || cmp.Or(s.outer, s).play == nil {
		return r
	}
	d := cmp.Or(s.outer, s).play
	if d.play == nil {
		for original, joined := range rolevars.JoinCopies(&d.values) {
			d.play = entry.Put(d.play, original, &role{Role: joined})
		}
	}
	return cmp.Or(d.play[r.Role], r)
}

// taskValues is a cache key. Two frames with the same key resolve every Jinja name to the same value.
type taskValues struct {
	scope *Scope
	item  *Item
	with  *yaml.Node
}

// nameValues returns the frame's cache key for rendered values (templates.Resource.Scope).
func (f Frame) nameValues() taskValues {
	if f.Scope.hasTasks() {
		return taskValues{f.Scope, f.Item, f.With}
	}
	return taskValues{scope: f.Scope}
}

// lookupForTask resolves a name in a type with `expressions: jinja`. It returns nil if the name is undefined.
func (j *jinjaValues) lookupForTask(name string) (any, bool) {
	e := j.env
	if name == "omit" {
		return omitted, true
	}
	if v := e.findPassed(name); v == nil || !v.isSetting || v.isOfInventory { // Ansible's extra vars override everything
		for f := &j.frame; f != nil && f.Scope.hasTasks(); f = f.Scope.caller {
			if v, ok, isFound := j.lookupInTask(*f, name); isFound {
				return v, ok
			}
		}
	}
	v := e.findForRole(j.frame.Scope, name)
	if v == nil {
		return nil, !e.partial
	}
	v.isRead = true
	return j.read(v)
}

// lookupInTask searches a task's local names: its `with` values, the loop item, and the facts and properties of its
// instance.
func (j *jinjaValues) lookupInTask(f Frame, name string) (v any, ok, isFound bool) {
	e := j.env
	if n := parse.Lookup(f.With, name); n != nil && !e.rendering[n] {
		e.rendering = entry.Put(e.rendering, n, true)
		defer delete(e.rendering, n)
		v, _, ok = e.renderTask(f.In("with"), n, &j.found)
		return v, ok, true
	}
	if name == "item" && f.Item != nil {
		return f.Item.Value, !f.Item.Unknown, true
	}
	if fact := e.findFact(f.Scope, name); fact != nil && fact.frame.Scope == f.Scope {
		v, ok = j.readRegistered(fact)
		return v, ok, true
	}
	if given := f.Scope.vars[name]; given != nil && given.caller != nil {
		v, ok = j.read(given)
		return v, ok, true
	}
	return nil, true, false
}

// readRegistered returns a fact that is declared among tasks, the equivalent of Ansible's `register`. If its `when` is
// false, the value is Ansible's result for a skipped task.
func (j *jinjaValues) readRegistered(fact *ownFact) (any, bool) {
	e, f := j.env, fact.frame
	if e.rendering[fact.node] { // the fact's condition refers to the fact itself
		return nil, true
	}
	e.rendering = entry.Put(e.rendering, fact.node, true)
	defer delete(e.rendering, fact.node)
	f.With = parse.Lookup(fact.node, "with")
	isOff, found := e.DecideTask(f.In("when"), parse.Lookup(fact.node, "when"))
	j.found.Add(found)
	if isOff {
		return value.Map{{Key: "changed", Value: false}, {Key: "skipped", Value: true}}, true
	}
	v, ok := e.evaluateFact(fact, &j.found)
	return markUnsafe(v), ok && found.Missing == nil
}

// markUnsafe returns a copy of v with all strings marked !unsafe, so that Jinja does not render them.
func markUnsafe(v any) any {
	switch v := v.(type) {
	case value.Map:
		marked := slices.Clone(v)
		for i := range marked {
			marked[i].Value = markUnsafe(marked[i].Value)
		}
		return marked
	case []any:
		marked := slices.Clone(v)
		for i := range marked {
			marked[i] = markUnsafe(marked[i])
		}
		return marked
	case string:
		return value.Spelled{Text: v, How: value.Unsafe}
	}
	return v
}

var word = model.Pattern(`[A-Za-z_]\w*`)

// AddSettingsOfTask is AddSettings for an Ansible-style task. It treats every identifier in nodes and under `with` as a
// possible variable or fact.
func (e *Env) AddSettingsOfTask(names []string, f Frame, nodes ...*yaml.Node) []string {
	for _, n := range append(slices.Clip(nodes), f.With) {
		if n == nil {
			continue
		}
		for _, name := range word().FindAllString(parse.Target(n).Value, -1) {
			root := "var"
			if e.findFact(f.Scope, name) != nil {
				root = "host"
			}
			names = settings.Unite(names, e.followSetting(f.Scope, root, name))
			if name == "group_names" || name == "groups" || name == "hostvars" {
				names = settings.Unite(names, e.followSetting(nil, "inventory", name))
			}
		}
		names = e.AddSettingsOfTask(names, Frame{Scope: f.Scope}, parse.Target(n).Content...)
	}
	return names
}

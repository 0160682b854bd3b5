package eval

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/templates"
	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// Read reads the value of a property at a node, with values in place of its
// expressions. The value has no position where nil leaves the property out. It returns false
// after reporting its mistakes. The references of a
// resource are valid until those of the next one are read.
func (e *Env) Read(f Frame, p *model.Property, key, n *yaml.Node) (model.Value, Found, bool) {
	r := e.reader(f)
	if parse.IsNull(n) {
		r.RefuseNull(p, key, n)
		return model.Value{}, Found{}, false
	}
	if f.File.IsJinja && p.Path && p.Purpose == model.ForContent && p.Kind == model.Line {
		return e.readSourceOfTask(f, n)
	}
	switch p.Kind { // conditions contain names of values, not expressions
	case model.Condition:
		v, ok := e.readCondition(f, n)
		return v, Found{}, ok
	case model.Control:
		v, ok := e.readControl(f, n)
		return v, Found{}, ok
	case model.Template:
		return e.readTemplate(f, n)
	}
	if !e.mayExpand(n) {
		if e.leavesUnset(p, n, nil) {
			return model.Value{}, Found{}, true
		}
		isLink := p.Kind == model.Refs && f.Ref != nil
		if isLink {
			r.Room = e.rooms[p.Name]
		}
		v, ok := r.Read(p, n)
		if isLink && v.Shape == model.List {
			e.rooms = entry.Put(e.rooms, p.Name, v.Items)
		}
		return v, Found{}, ok
	}
	var g expansion
	f.kind = p.Kind
	expanded, valid := e.expand(f, n, p.Kind, &g)
	found := e.finish(f, g.found)
	if expanded == nil || !valid && len(expanded.Content) == 0 {
		return model.Value{}, found, false
	}
	if expanded.Tag == omittedTag || e.leavesUnset(p, expanded, g.nodes.Of(expanded)) {
		return model.Value{}, found, true
	}
	r.Fills, r.Uses = g.nodes, g.found.Uses
	v, ok := r.Read(p, expanded)
	if ok && valid {
		keepTemplate(&v, p.Kind, n)
	}
	return v, found, ok && valid
}

// keepTemplate gives an environment, or a command that is a list, the node n with its expressions as its template. An expression
// may add or omit items, so the items alone do not show whether the manifest was edited.
func keepTemplate(v *model.Value, kind model.Kind, n *yaml.Node) {
	isListOfWords := kind == model.CommandLine && len(v.Items) > 0
	if !isListOfWords && kind != model.Environment {
		return
	}
	var placeholders model.Placeholders
	if v.Placeholders != nil {
		placeholders = *v.Placeholders
	}
	placeholders.Template = digests.Spell(n)
	v.Placeholders = &placeholders
}

// Name is the name of a resource.
type Name struct {
	Text        string // with values in place of expressions
	model.Value        // with placeholders instead, for a type whose command the name can be
}

// ReadName reads the name of a resource. isCommand says that the name can be a
// command, so that it may contain raw expressions.
func (e *Env) ReadName(f Frame, n *yaml.Node, isCommand bool) (Name, Found, bool) {
	g := expansion{allowRaw: isCommand}
	expanded, ok := e.expandText(f, n, model.Line, &g)
	found := e.finish(f, g.found)
	if ok && expanded.Tag == omittedTag {
		e.refuse(f, n, "the name is nil", "turn the resource off with when")
		ok = false
	}
	if !ok {
		return Name{}, found, false
	}
	r := e.reader(f)
	r.Fills, r.Uses = g.nodes, g.found.Uses
	v, ok := r.ReadLine(expanded)
	name := Name{v.Text, v}
	if fill := g.nodes.Of(expanded); ok && fill != nil && fill.Placeholders != nil {
		name.Value.Text, name.Placeholders = fill.Template, fill.Placeholders
	}
	return name, found, ok
}

// readTemplate reads the path of a template and fills the template for one resource.
// A file that cannot be read counts as a missing value: a resource that is off
// needs none.
func (e *Env) readTemplate(f Frame, n *yaml.Node) (model.Value, Found, bool) {
	var g expansion
	expanded, valid := e.expandText(f, n, model.Line, &g)
	found := e.finish(f, g.found)
	if !valid || expanded.Tag == omittedTag {
		return model.Value{}, found, valid
	}
	r := e.reader(f)
	r.Fills, r.Uses = g.nodes, g.found.Uses
	path, ok := r.ReadLine(expanded)
	path.Text = e.locateTemplate(f, path.Text)
	if !ok || f.Property == "jinja" { // RenderJinja does the rest
		return path, found, ok
	}
	t := e.openTemplate(f, path.Text)
	if t.err != nil {
		exists := func(other string) bool {
			abs, _ := templates.Locate(f.File, f.Dir, other)
			_, err := e.files.Read(abs)
			return err == nil
		}
		found.Missing = append(found.Missing, templates.Unread(f.Subject, path, t.err, exists))
		return model.Value{}, e.finish(f, found), false
	}
	if e.sink.Budget.Spend(budget.TextBytes, len(t.text)); !e.sink.Spend(path.Pos, budget.Expressions, expressions.Count(t.parts)/3) { // they are parsed already
		return model.Value{}, found, false
	}
	text, ok := e.fillTemplate(f, t, &found)
	path.Items = []model.Value{{Pos: path.Pos, Text: text, Quoted: true, Placeholders: t.describeLiteral()}}
	return path, e.finish(f, found), ok
}

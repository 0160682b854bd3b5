package eval

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/templates"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// RenderJinja renders the Jinja template at a path for the resource of a frame, with the
// values of the node with, which may be nil. secrets are the names of the manifest's secrets.
// The result's Bool says that it is sensitive. It returns false after reporting its mistakes.
func (e *Env) RenderJinja(f Frame, path model.Value, with *yaml.Node, secrets []string) (model.Value, Found, bool) {
	values := &jinjaValues{env: e, frame: f, at: &yaml.Node{Kind: yaml.ScalarNode, Line: path.Line, Column: path.Column}}
	out := e.jinja.Render(templates.Resource{
		Subject: f.Subject, File: f.File, Dir: f.Dir, Path: path, With: with,
		Values: values, Secrets: func() []string { return e.SecretValues(secrets) }, ReadFile: e.readFile, Sink: e.sink,
	})
	for _, text := range out.Secrets {
		e.secrets.Add(text)
	}
	values.found.Add(Found{Missing: out.Missing})
	e.valueHash.addToHash("jinja", path.Text, out.Text)
	ok := out.OK && e.sink.Spend(path.Pos, budget.TextBytes, len(out.Text))
	return model.Value{Pos: path.Pos, Text: out.Text, Quoted: true, Bool: out.Sensitive}, values.found, ok
}

// jinjaValues implements templates.Values for one resource.
type jinjaValues struct {
	env   *Env
	frame Frame
	at    *yaml.Node // where the resource names its template
	found Found
}

func (j *jinjaValues) Lookup(name string) (any, bool) {
	switch ref, item := j.frame.Ref, j.frame.Item; {
	case j.Declares(name):
	case name == "self":
		return value.Map{{Key: "name", Value: ref.Name}, {Key: "type", Value: ref.Type}}, true
	case name == "each" && item != nil:
		return value.Map{{Key: "key", Value: item.Key}, {Key: "value", Value: item.Value}}, !item.Unknown
	}
	return j.Variable(name)
}

func (j *jinjaValues) Variable(name string) (any, bool) {
	v := j.env.vars.find(j.frame.Scope, name)
	if v == nil || v.within != nil {
		return nil, !j.env.partial // a file that could not be read may declare it
	}
	result, more, ok := j.env.evaluateVariable(v)
	if j.found.Add(more); result == nil && v.isNull {
		return value.Null{}, ok
	}
	if result == nil || !ok {
		return nil, ok
	}
	part := value.Part{Text: "${var." + name + "}", Expr: &value.Expr{Root: "var", Path: []string{name}}}
	return j.env.spell(v), j.env.put(j.frame, j.at, part, result, &j.found)
}

func (j *jinjaValues) Facts() (all, given value.Map, ok bool) {
	ok = j.env.gatherFacts(j.frame, j.at)
	return j.env.facts.All, j.env.facts.Given, ok
}

func (j *jinjaValues) HasOwnFacts() bool { return j.env.HasOwnFacts() }

func (j *jinjaValues) OwnFact(name string) (v any, isOwn, ok bool) {
	fact := j.env.findFact(j.frame.Scope, name)
	if fact == nil {
		return nil, false, true
	}
	v, ok = j.env.evaluateFact(fact, &j.found)
	part := value.Part{Text: "${host." + name + "}", Expr: &value.Expr{Root: "host", Path: []string{name}}}
	return v, true, ok && j.env.put(j.frame, j.at, part, v, &j.found)
}

func (j *jinjaValues) Evaluate(n *yaml.Node) (any, bool) {
	v, ok := j.env.evaluateText(j.frame.In("with"), n, &j.found)
	return j.env.originIn(j.frame).Spell(n, v), ok
}

func (j *jinjaValues) HasExpression(text string) bool { return j.env.hasExpression(j.frame, text) }

func (j *jinjaValues) Declares(name string) bool { return j.env.vars.find(j.frame.Scope, name) != nil }

func (j *jinjaValues) Suggest(name string, more []string) string {
	if j.Declares(name) {
		return "give the variable a value, or test it with is defined"
	}
	return entry.DidYouMean(j.env.suggest(name, slices.Concat(more, j.env.vars.namesIn(j.frame.Scope))))
}

// spell returns the evaluated value of a variable with the way in which it is written.
func (e *Env) spell(v *variable) any {
	text, isString := v.value.(string)
	switch sources := v.sources(); {
	case isString && v.isTyped:
		return templates.Quoted(text)
	case v.node != nil:
		return templates.Origin{Pos: v.givenAt}.Spell(v.node, v.value)
	case len(sources) == 1 || isString:
		last := sources[len(sources)-1]
		return e.originIn(v.frame(last.file)).Spell(last.node, v.value)
	}
	return v.value // merged from several levels
}

func (e *Env) originIn(f Frame) templates.Origin {
	return templates.Origin{Pos: f.File.Pos, Variable: func(name string) (any, any) {
		v := e.vars.find(f.Scope, name)
		return v.value, e.spell(v)
	}}
}

// givenAt returns the place of a part of the value.
func (g *given) givenAt(n *yaml.Node) model.Pos {
	if g.at.Line == 0 {
		return g.at
	}
	return model.Pos{File: g.at.File, Line: n.Line, Column: n.Column}
}

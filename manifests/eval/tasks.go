package eval

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/internal/ansible/templates"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// This file evaluates the values and conditions of types with `expressions: jinja`, whose resources ("tasks") are written
// like Ansible tasks. Names are resolved in tasknames.go.

// omitted is the value of Ansible's `omit`. As in Ansible before 2.19, it is a sentinel string.
const omitted = "__omit_place_holder__settle"

// asAnsible returns a copy of f whose values are read by Ansible's rules.
func asAnsible(f *parse.File) *parse.File {
	other := *f
	other.IsAnsible, other.IsJinja = true, false
	return &other
}

// renderTask renders the Jinja in a task's YAML node. If the result is undefined, v is nil and undefined gives the reason.
func (e *Env) renderTask(f Frame, n *yaml.Node, found *Found) (v any, undefined string, ok bool) {
	e.trackHidden()
	d := e.ofTasks[n]
	if d == nil {
		d = &templates.Deferred{Name: "the value", File: asAnsible(f.File), Node: n, IsOfTask: true}
		e.ofTasks = entry.Put(e.ofTasks, n, d)
	}
	values := &jinjaValues{env: e, frame: f, at: n}
	v, undefined, out := e.jinja.Evaluate(values.resource(model.Value{Pos: f.File.Pos(n)}, nil), d)
	values.take(out)
	found.Add(values.found)
	if out.Sensitive {
		e.hide(v)
	}
	return v, undefined, out.OK
}

// evaluateTask is like renderTask, but treats an undefined result as a missing value, and converts `omit` to null.
func (e *Env) evaluateTask(f Frame, n *yaml.Node, found *Found) (any, bool) {
	v, undefined, ok := e.renderTask(f, n, found)
	if undefined != "" && !e.lacksUndeclared {
		found.Missing = append(found.Missing, f.Problem(f.File.Pos(n), undefined, ""))
	}
	if !ok || v == nil {
		return nil, false
	}
	if v == omitted {
		v = value.Null{}
	}
	if !e.reads.isOn { // values are not hashed if Inputs.ListsEncrypted is set
		e.valueHash.Add("task", value.JSON(v))
	}
	return v, true
}

// evaluateProperty evaluates a property that an Ansible-style task passes to an instance.
func (e *Env) evaluateProperty(v *variable, s override, found *Found) (any, bool) {
	f := v.frame(s.file)
	result, ok := e.evaluateTask(f, s.node, found)
	if !ok || v.scope.hasTasks() || result == (value.Null{}) {
		return result, ok
	}
	kind := map[value.Type]model.Kind{value.Bool: model.Bool, value.String: model.Text}[v.typeOfValues()]
	if _, isScalar := value.Text(result); isScalar && v.typeOfValues() == value.List {
		return []any{result}, ok
	}
	if n := parse.Target(s.node); n.Kind == yaml.ScalarNode && kind == model.Text && !jinja.IsTemplate(n.Value) {
		return n.Value, ok // keep the literal as written, as for a resource property
	}
	return fitArgument(result, v.name, kind), ok
}

// expandTask renders the Jinja in one scalar of a task, and returns the result as a YAML node.
func (e *Env) expandTask(f Frame, n *yaml.Node, kind model.Kind, g *expansion) (*yaml.Node, bool) {
	if n.Tag == parse.UnsafeTag || !jinja.IsTemplate(n.Value) {
		return n, true
	}
	v, ok := e.evaluateTask(f, n, &g.found)
	if !ok {
		return nil, false
	}
	if v == (value.Null{}) {
		return g.maker().AddScalar(n, "null", 0, omittedTag, nil), true
	}
	if kind == model.CommandLines { // as in Ansible, render the command first and split it later
		kind = model.Text
	}
	return g.maker().Add(n, fitArgument(v, f.Property, kind), kind, &shape.Fill{IsRendered: true}), true
}

// ensureWords maps Ansible `state` values to their `ensure` equivalents.
var ensureWords = map[string]string{"started": "running", "installed": "present", "removed": "absent"}

// fitArgument converts a Jinja result to the type of a property, as Ansible does for module arguments.
func fitArgument(v any, property string, kind model.Kind) any {
	text, isScalar := value.Text(v)
	number, isNumber := v.(int)
	switch {
	case v == nil || v == (value.Null{}):
		return v
	case property == "content" && !isScalar:
		return templates.WriteJSON(v)
	case property == "mode" && isNumber:
		return fmt.Sprintf("%04o", number)
	case property == "ensure" && isScalar:
		return cmp.Or(ensureWords[text], text)
	case (property == "package" || property == "groups") && kind != model.Text:
		return listNames(v)
	}
	return fitTruth(v, kind)
}

// fitTruth converts a string to a boolean, or a boolean to Python's "True" or "False", if kind requires it.
func fitTruth(v any, kind model.Kind) any {
	text, isScalar := value.Text(v)
	_, isTruth := v.(bool)
	switch {
	case kind == model.Bool && isScalar:
		return readTruth(text, v)
	case isTruth && (kind == model.Text || kind == model.Line):
		return strings.ToUpper(text[:1]) + text[1:]
	}
	return v
}

// readTruth parses text as an Ansible boolean. If that fails, it returns otherwise.
func readTruth(text string, otherwise any) any {
	switch strings.ToLower(text) {
	case "true", "yes", "on", "1", "y", "t":
		return true
	case "false", "no", "off", "0", "n", "f":
		return false
	}
	return otherwise
}

// listNames flattens v into a list of names, splitting strings at commas.
func listNames(v any) []any {
	names := []any{}
	value.EachScalar(v, func(scalar any) {
		text, _ := value.Text(scalar)
		for name := range strings.SplitSeq(text, ",") {
			if name = strings.TrimSpace(name); name != "" {
				names = append(names, name)
			}
		}
	})
	return names
}

// DecideTask evaluates the `when` of an Ansible-style task: a condition, a list of conditions, or nil. It stops at the
// first condition that is false or cannot be evaluated.
func (e *Env) DecideTask(f Frame, when *yaml.Node) (isOff bool, found Found) {
	if when == nil {
		return false, found
	}
	conditions := []*yaml.Node{when}
	if when.Kind == yaml.SequenceNode {
		conditions = when.Content
	}
	for _, n := range conditions {
		v, ok := e.readCondition(f, parse.Target(n))
		if !ok {
			return true, found
		}
		holds, more, ok := e.testTask(f, v)
		if found.Add(more); !ok {
			return more.Missing == nil, found // disabled after a reported error or another host's value
		}
		if !holds {
			return true, found
		}
	}
	return false, found
}

// testTask evaluates a condition that is written in Jinja.
func (e *Env) testTask(f Frame, v model.Value) (holds bool, found Found, ok bool) {
	at := func(text string) *yaml.Node {
		return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.DoubleQuotedStyle, Value: text, Line: v.Line, Column: v.Column}
	}
	test := func(code string) *yaml.Node { return at("{% if " + code + " %}y{% else %}n{% endif %}") }
	key := searched{Pos: v.Pos}
	n := e.asTests[key]
	switch {
	case jinja.IsTemplate(v.Text): // Ansible renders {{ … }} first, then evaluates the result
		code, ok := e.evaluateTask(f, at(v.Text), &found)
		if !ok {
			return false, found, false
		}
		text, isText := value.Text(code)
		if !isText {
			text = templates.WriteJSON(code)
		}
		n = test(cmp.Or(text, "false"))
	case n == nil:
		n = test(v.Text)
		e.asTests = entry.Put(e.asTests, key, n)
	}
	result, ok := e.evaluateTask(f, n, &found)
	return result == "y", found, ok
}

// readSourceOfTask evaluates a task's `source` path, and searches for the file as Ansible does.
func (e *Env) readSourceOfTask(f Frame, n *yaml.Node) (model.Value, Found, bool) {
	var g expansion
	expanded, ok := e.expand(f, n, model.Line, &g)
	found := e.finish(f, g.found)
	if !ok || expanded.Tag == omittedTag {
		return model.Value{}, found, ok
	}
	r := e.reader(f)
	r.Fills, r.Uses = g.nodes, g.found.Uses
	v, ok := r.ReadLine(expanded)
	if ok && !strings.Contains(v.Text, "://") {
		v.Text = e.locateForTask(f, "files", v.Text)
	}
	return v, found, ok
}

// locateForTask finds a file that a task refers to, and returns its path relative to the type's directory. If Ansible would
// not find the file in the project, path is returned unchanged.
func (e *Env) locateForTask(f Frame, subdir, path string) string {
	exists := func(path string) bool {
		if e.files.Peek != nil && e.files.Peek(path) != nil {
			return true
		}
		if subdir == "templates" {
			_, err := e.files.Read(path)
			return err == nil
		}
		return e.files.List != nil && e.hasFilesBelow(path)
	}
	if e.files.Read == nil {
		return path
	}
	values := &jinjaValues{env: e, frame: f, at: &yaml.Node{}}
	abs := e.jinja.Find(values.resource(model.Value{}, nil), subdir, path, exists)
	if inside, err := filepath.Rel(f.Dir, abs); abs != "" && err == nil {
		return inside
	}
	return path
}

func (e *Env) hasFilesBelow(dir string) bool {
	names, _ := e.files.List(dir) // the directory need not exist
	return len(names) > 0
}

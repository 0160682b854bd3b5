package templates

import (
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/ansiblefacts"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/value"
)

// This file resolves the names that a template uses.

// lookup returns the value of a name in a template, or nil if it is undefined.
func (r *rendering) lookup(name string) py.Value {
	if r.wasDeferred = false; r.reads != nil {
		r.reads[name] = true
	}
	if given := r.with[name]; given != nil {
		return given()
	}
	if v := r.take(name, r.Values.Lookup); v != nil {
		return v
	}
	if v := r.take(name, func(name string) (any, bool) { return r.Values.Undeclared(name, r.reads != nil) }); v != nil {
		return v
	}
	switch {
	case name == "var":
		return &py.Object{What: "the set of variables", Get: func(name string) py.Value { return r.take(name, r.Values.Variable) }}
	case name == "host" && r.Values.HasOwnFacts(): // declared facts are read lazily
		return &py.Object{What: "the set of facts", IsMap: true, Get: r.factOfHost}
	case name == "host":
		return r.fact(name)
	}
	return r.lookupOfAnsible(name)
}

// lookupOfAnsible returns the value of a built-in Ansible variable or fact, or nil.
func (r *rendering) lookupOfAnsible(name string) py.Value {
	if dir := r.lookupDir(name); dir != nil {
		return dir
	}
	switch v, isDecided := r.lookupInventory(name); {
	case isDecided:
		return v
	case name == "ansible_managed":
		return r.findManaged()
	case ansiblefacts.MayHave(name):
		return r.fact(name)
	case r.Values.Declares(name): // an unset manifest variable shadows Ansible's
		return nil
	case name == "ansible_role_name" || name == "role_name":
		if _, role := r.findSearch(); role != "" {
			return py.Str(filepath.Base(role))
		}
	}
	return ansiblefacts.OfThisRun(name, r.set.Rules.IsNative)
}

// take resolves name with find, renders the value if it is deferred, and converts it for Jinja. It returns nil if there is
// no value.
func (r *rendering) take(name string, find func(string) (any, bool)) py.Value {
	v, ok := find(name)
	if r.unknown = r.unknown || !ok; v == nil {
		return nil
	}
	d, isDeferred := v.(*Deferred)
	if !isDeferred {
		return r.convert(name, v)
	}
	got := r.resolve(d)
	if got.value != nil && !r.unknown {
		r.unknown = !r.Values.Use(d, got.value)
	}
	r.wasDeferred = true
	r.spendOnCopy(got.value)
	return r.set.Rules.Offer(py.Copy(got.forJinja), got.native) // copy, because a template may modify a list
}

// factOfHost returns host.NAME.
func (r *rendering) factOfHost(name string) py.Value {
	v, isOwn, ok := r.Values.OwnFact(name)
	if !isOwn {
		var all value.Map
		all, _, ok = r.Values.Facts()
		v, _ = all.At(name)
	}
	if r.unknown = r.unknown || !ok; !ok || v == nil {
		return nil
	}
	return converter{}.convert(v)
}

func (r *rendering) fact(name string) py.Value {
	all, given, ok := r.Values.Facts()
	if r.unknown = r.unknown || !ok; !ok {
		return nil
	}
	if name == "host" {
		return converter{}.convert(all) // facts need no warnings about YAML quoting
	}
	r.set.Machine.Host, r.set.Machine.Given = all, given
	r.set.Machine.Interpreter = r.findInterpreter
	return r.set.Machine.Lookup(name)
}

// findInterpreter returns ansible_python_interpreter, "" where it is not set.
func (r *rendering) findInterpreter() string {
	const name = "ansible_python_interpreter"
	v := r.take(name, r.Values.Lookup)
	if v == nil {
		v = r.take(name, func(name string) (any, bool) { return r.Values.Undeclared(name, true) })
	}
	if v == nil {
		return ""
	}
	return py.Text(v)
}

// readWith evaluates the resource's `with` property, which gives the template extra variables.
func (r *rendering) readWith() {
	if r.With == nil {
		return
	}
	r.with = map[string]func() py.Value{}
	n := parse.Target(r.With)
	if n.Kind == yaml.MappingNode {
		for key, under := range parse.Pairs(n) {
			v := r.readGiven(under)
			r.with[key.Value] = func() py.Value { return r.convert(key.Value, v) }
		}
		return
	}
	got := parse.Describe(n)
	if r.Values.HasExpression(n.Value) {
		v, ok := r.Values.Evaluate(n)
		if m, isMap := v.(value.Map); isMap || !ok {
			for _, e := range m {
				r.with[e.Key] = func() py.Value { return r.convert(e.Key, e.Value) }
			}
			r.unknown = !ok
			return
		}
		got = value.Describe(v)
	}
	r.unknown = true
	r.Sink.Refuse(entry.Subject{ID: r.ID, Property: "with"}.Problem(r.File.Pos(n), "want a map of values, got "+got, "write with: {NAME: VALUE}"))
}

// readGiven evaluates the expressions in a value under `with`.
func (r *rendering) readGiven(n *yaml.Node) any {
	return outside.WrittenWith(r.File, n, func(n *yaml.Node) (any, bool) {
		if !r.Values.HasExpression(n.Value) {
			return strings.ReplaceAll(n.Value, "$${", "${"), strings.Contains(n.Value, "$${")
		}
		v, ok := r.Values.Evaluate(n)
		r.unknown = r.unknown || !ok
		return v, true
	})
}

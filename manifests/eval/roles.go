package eval

import (
	"cmp"
	"fmt"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/templates"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// roleDefault is the origin of a default that stands in a file of Ansible.
type roleDefault struct {
	file     *parse.File
	by       *parse.File         // names the file under vars_from
	deferred *templates.Deferred // nil for a default without Jinja
}

// declareRoles declares the variables of the files that the files of a manifest name with ansible: true.
func (e *Env) declareRoles(files []Source, main *parse.File) {
	for s, named := range e.listVarsFrom(files, true) {
		file, abs, ok := e.readVarsFrom(newFrame(s.File, "vars_from"), s.Dir, named)
		var parsed outside.Parsed
		if file.Ansible = true; ok {
			parsed, ok = e.parseValues(file, abs)
		}
		if e.partial = e.partial || !ok; !ok || parsed.Root == nil || !e.sink.Spend(named.Pos, budget.Variables, len(parsed.Root.Content)/2) {
			continue
		}
		for key, n := range parsed.Pairs() {
			if v := e.declareByRole(s, main, parsed.File, key, n); v != nil && isSecretFile(file) {
				v.secret = true
				e.hide(outside.Written(parsed.File, n))
			}
		}
	}
}

// declareByRole gives a variable its default from a role's file. It returns nil where the variable keeps another one.
func (e *Env) declareByRole(s Source, main, file *parse.File, key, n *yaml.Node) *variable {
	v := e.vars.byName[key.Value]
	switch {
	case v == nil:
		v = &variable{declaration: declaration{name: key.Value, pos: file.Pos(key), file: file}}
		e.vars.byName, e.vars.list, e.vars.names = entry.Put(e.vars.byName, v.name, v), append(e.vars.list, v), append(e.vars.names, v.name)
	case s.IsOff || v.role == nil && (v.fallback != nil || v.required || v.isNull):
		return nil
	case v.role != nil && v.role.by != s.File && s.File != main:
		if v.fallback != nil && value.JSON(outside.Written(file, n)) != value.JSON(outside.Written(v.role.file, v.fallback)) {
			e.refuse(newFrame(file, "vars_from"), key, fmt.Sprintf("the variable %s has another default at %s", v.name, entry.Line(v.role.file.Pos(v.fallback))),
				"declare it under vars, or make a type of each role")
		}
		return nil
	}
	v.role = &roleDefault{file: file, by: s.File, deferred: templates.NewDeferred(v.name, file, n)}
	if v.fallback, v.isNull = n, parse.IsNull(n); v.isNull {
		v.fallback = nil
	}
	return v
}

// keepUndeclared keeps a value of an inventory that no variable takes, because the Jinja in other values may read it.
func (e *Env) keepUndeclared(f *parse.File, key *yaml.Node) *variable {
	if meant, _ := spelling.Closest(key.Value, e.vars.names, 1); meant != "" && len(key.Value) > 4 && parse.Lookup(f.Root, meant) == nil {
		e.sink.Note(newFrame(f, "vars").Problem(f.Pos(key), "no variable is called "+key.Value, entry.DidYouMean(meant)))
	}
	v := &variable{declaration: declaration{name: key.Value, pos: f.Pos(key), file: f}}
	e.undeclared = entry.Put(e.undeclared, v.name, v)
	return v
}

// deferred returns the Jinja that the value of a variable is made of, nil for none.
func (v *variable) deferred() *templates.Deferred {
	switch {
	case v.given.value != nil:
		return v.given.deferred
	case v.role == nil || len(v.overrides) > 0 && !v.deep:
		return nil
	}
	return v.role.deferred
}

// seenFrom returns a variable as a scope sees it. Jinja in its value reads the values of that scope, so each
// scope evaluates a copy.
func (v *variable) seenFrom(s *Scope) *variable {
	if v == nil || s == nil || v.scope == s || v.deferred() == nil {
		return v
	}
	if s.copies[v] == nil {
		s.copies = entry.Put(s.copies, v, &variable{declaration: v.declaration, given: v.given, overrides: v.overrides, deep: v.deep, isSetting: v.isSetting, scope: v.scope, seenIn: s})
	}
	return s.copies[v]
}

// readRoleValue returns a value of a file of Ansible, nil if it is undefined.
func (e *Env) readRoleValue(v *variable, d *templates.Deferred, found *Found) (any, bool) {
	for _, text := range e.hidden.all { // a filter may change a secret of the environment
		e.secrets.Add(text)
	}
	f := newFrame(d.File, "vars")
	f.Scope = cmp.Or(v.seenIn, v.scope)
	values := &jinjaValues{env: e, frame: f, at: d.Node}
	e.jinja.Chain = e.jinja.Chain[:len(e.jinja.Chain)-1] // the rendering adds the name again
	result, undefined, out := e.jinja.Evaluate(values.resource(model.Value{Pos: d.File.Pos(d.Node)}, nil), d)
	e.jinja.Chain = append(e.jinja.Chain, v.name)
	values.take(out)
	found.Add(values.found)
	v.undefined = undefined
	return result, out.OK
}

// readSetting returns a string from the command line or the environment as a value of a variable.
// The default says whether it is a list, or a word that may be a number or a boolean.
func (v *variable) readSetting(text string) (any, error) {
	typ, isWord := v.typeOfValues(), false
	if v.fallback != nil {
		switch like := outside.Written(v.file, v.fallback).(type) {
		case value.Word:
			isWord = true
		case value.Spelled:
			isWord = like.How != value.Unsafe && templates.IsTypedWord(like.Text)
		}
	}
	if typ == "" && v.role != nil { // its values have no type, but a string from outside needs one
		if v.fallback == nil || v.role.deferred != nil && v.fallback.Kind == yaml.ScalarNode {
			return value.ParseWord(text), nil
		}
		typ = outside.TypeOf(v.fallback)
	}
	read := outside.ReadSetting(text, v.at, typ == value.List, isWord)
	if text, ok := read.(string); ok && v.typeOfValues() == "" && typ != "" {
		if typed, err := outside.ReadTyped(text, typ); err == nil || typ != value.Int { // as in workers: auto
			return typed, err
		}
	}
	return read, nil
}

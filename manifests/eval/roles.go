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

// roles holds the values that a manifest passes on to the roles among its types.
type roles struct {
	undeclared map[string]*variable   // of an inventory, or for a role
	isOfRole   func(name string) bool // may be nil
	roleNames  []string
}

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
			if v := e.declareByRole(s, main, parsed.File, key, n); v != nil && file.IsSecret() {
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
	case s.IsOff:
		return nil
	case v.role == nil && (v.fallback != nil || v.required || v.isNull):
		v.isOfRole = true
		return nil
	case v.role != nil && v.role.by != s.File && s.File != main:
		if v.fallback != nil && value.JSON(outside.Written(file, n)) != value.JSON(outside.Written(v.role.file, v.fallback)) {
			e.refuse(newFrame(file, "vars_from"), key, fmt.Sprintf("the variable %s has another default at %s", v.name, entry.Line(v.role.file.Pos(v.fallback))),
				"declare it under vars, or make a type of each role")
		}
		return nil
	}
	v.isOfRole = true
	v.role = &roleDefault{file: file, by: s.File, deferred: templates.NewDeferred(v.name, file, n)}
	if v.fallback, v.isNull = n, parse.IsNull(n); v.isNull {
		v.fallback = nil
	}
	return v
}

// keepUndeclared keeps a value of an inventory that no variable takes, because the Jinja in other values may read it.
func (e *Env) keepUndeclared(f *parse.File, key *yaml.Node) *variable {
	if meant, _ := spelling.Closest(key.Value, e.vars.names, 1); meant != "" && len(key.Value) > 4 && parse.Lookup(f.Root, meant) == nil && e.findSettable(key.Value) == nil {
		e.sink.Note(newFrame(f, "vars").Problem(f.Pos(key), "no variable is called "+key.Value, entry.DidYouMean(meant)))
	}
	return e.addUndeclared(key.Value, f)
}

// addUndeclared returns the variable of a name that has a value, and no declaration in the manifest.
func (e *Env) addUndeclared(name string, f *parse.File) *variable {
	if e.undeclared[name] == nil {
		e.undeclared = entry.Put(e.undeclared, name, &variable{declaration: declaration{name: name, file: f}})
	}
	return e.undeclared[name]
}

// findSettable returns the variable that a value from a file or from outside is for: one of the
// manifest, else one for the types that have the name among a role's defaults. It returns nil for neither.
func (e *Env) findSettable(name string) *variable {
	if v := e.vars.byName[name]; v != nil || e.isOfRole == nil || !e.isOfRole(name) {
		return v
	}
	return e.addUndeclared(name, &parse.File{})
}

// findForRole returns the variable whose value a role sees under a name, nil for none. A default under vars does not count.
func (e *Env) findForRole(name string) *variable {
	v := cmp.Or(e.vars.byName[name], e.undeclared[name])
	if v == nil || v.given.value == nil && len(v.overrides) == 0 && v.role == nil {
		return nil
	}
	return v
}

// RoleNames returns the names among the defaults of roles in the types that were declared.
func (e *Env) RoleNames() []string { return e.roleNames }

// inherit gives the variables of a type that are a role's defaults the manifest's values of their names.
func (e *Env) inherit(s *Scope) {
	for _, name := range s.names {
		v, from := s.vars[name], e.findForRole(name)
		if v.isOfRole {
			s.isRole, e.roleNames = true, append(e.roleNames, name)
		}
		if !v.isOfRole || from == nil || name == "name" || name == "ensure" {
			continue
		}
		g := from.given
		if g.value == nil {
			g = given{value: value.Null{}, by: from.origin(), at: from.pos, node: &yaml.Node{}, deferred: from.deferred(), from: from}
		}
		v.secret, v.isSetting = v.secret || from.secret, from.isSetting
		e.give(v, g)
	}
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

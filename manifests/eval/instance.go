package eval

import (
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/rolevars"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// Declared holds the variables of a type that is a folder.
type Declared struct {
	scope   *Scope      // has the defaults that all instances share
	varying []*variable // the defaults with expressions, which each instance evaluates
	values  rolevars.Role[*variable]
	play    map[*rolevars.Role[*variable]]*role // of a play: its roles as they see each other; nil until one of them reads a value
}

// Variable describes a variable of a type.
type Variable struct {
	Name             string
	Type             value.Type // "" for any
	Default, Enum    *yaml.Node // nil for none
	Secret, Required bool
	IsOfRole         bool // a role's defaults have it
	RefusesEmpty     bool // it has required: nonempty
}

// Declare declares the variables of a type: those of the node vars, with the values of the
// file's vars_from. The manifest's variables and theirs do not see each other.
func (e *Env) Declare(s Source, vars *yaml.Node) *Declared {
	ofManifest := e.vars
	e.vars = variables{}
	e.declareAll(s, vars)
	d := &Declared{scope: &Scope{isClosed: true, dir: s.Dir, files: map[*parse.File]bool{s.File: true}}}
	if s.IsPlay {
		d.scope.play = d
	}
	d.scope.role = e.readFilesOfType(s, d)
	if s.IsJinja {
		e.declareTasks(s, d)
	}
	own := e.vars.list
	e.vars = ofManifest
	if n := parse.Lookup(s.Root, "facts"); n != nil && !parse.IsNull(n) {
		s.Scope = d.scope
		e.declareFactsOf(s, n)
	}
	for _, v := range own {
		d.scope.add(v)
		v.typeOfValues()
	}
	if r := d.scope.role; r != nil {
		e.openRole(r, own)
		e.inherit(r)
	}
	e.hosts.secretNames = append(e.hosts.secretNames, listSecretNames(own)...)
	for _, v := range own {
		switch {
		case v.deferred() != nil: // each scope gets a copy when it reads the variable
		case v.hasCiphertext(): // it is decrypted when it is used
		case v.from != nil && model.RolesSeePlay.In(e.edition): // the other variable may need what is not known yet
		case v.given.value == nil && v.hasExpression():
			e.followDefault(v, nil)
			d.varying = append(d.varying, v)
		default:
			e.checkValue(v)
		}
	}
	return d
}

// Variables describes the variables, in the order of the file.
func (d *Declared) Variables() []Variable {
	list := make([]Variable, len(d.scope.names))
	for i, name := range d.scope.names {
		v := d.scope.vars[name]
		list[i] = Variable{Name: name, IsOfRole: v.isOfRole, Type: v.typ, Default: v.fallback, Enum: v.enum, Secret: v.secret, Required: v.required && v.given.value == nil}
		list[i].RefusesEmpty = v.refusesEmpty
	}
	return list
}

// Instantiate returns the scope of an instance that is declared at a place.
func (e *Env) Instantiate(d *Declared, id string, at model.Pos) *Scope {
	e.startPlay()
	e.sink.Spend(at, budget.Variables, 1+len(d.varying)/10)
	s := &Scope{isClosed: true, outer: d.scope, files: d.scope.files, at: at, instance: id, vars: map[string]*variable{}}
	for _, v := range d.varying {
		own := *v
		own.scope, s.vars[v.name] = s, &own
	}
	if r := d.scope.role; r != nil {
		r.instances = append(r.instances, s)
	}
	return s
}

// GiveName sets the variable name of an instance.
func (s *Scope) GiveName(name string) {
	s.vars["name"] = &variable{declaration: s.outer.vars["name"].declaration, scope: s, known: true, value: name}
}

// Give sets a variable of an instance to the value of a node in the frame of the caller. Mistakes are
// reported there. It returns false when the value is null, which leaves the default in place.
func (e *Env) Give(s *Scope, caller *Frame, name string, n *yaml.Node) (Found, bool) {
	v := &variable{declaration: s.outer.vars[name].declaration, scope: s, caller: caller}
	if v.typ == value.List && n.Kind == yaml.ScalarNode && !HasExpression(n) && !caller.File.IsJinja { // as for a resource, one item needs no brackets
		n = &yaml.Node{Kind: yaml.SequenceNode, Line: n.Line, Column: n.Column, Content: []*yaml.Node{n}}
	}
	v.isNull, v.overrides = false, []override{{level: s.instance, file: caller.File, node: n}}
	if v.secret {
		e.hideDefault(outside.PlainWithNull(n))
	}
	since := e.sink.Mark()
	if v.isVerbatim {
		e.refuseNullInside(caller.In(name), n)
	}
	e.reads.depth++ // instances share the name of a property, but not what it reads
	_, found, _ := e.evaluateVariable(v)
	e.reads.depth--
	blame := func(p *model.Problem) {
		if p.Property == "vars" && p.File == caller.File.Path && p.Line >= n.Line {
			p.ID, p.Property, p.Message = caller.ID, name, strings.TrimPrefix(p.Message, name+": ")
		}
	}
	e.sink.EditSince(since, blame)
	for i := range v.missing {
		blame(&v.missing[i])
	}
	if !v.isNull {
		s.vars[name] = v
	}
	return found, !v.isNull
}

// Take gives an instance the value that another declaration of it has given to a variable.
func (s *Scope) Take(other *Scope, name string) { s.vars[name] = other.vars[name] }

// Spoil marks a variable of an instance whose mistake was reported, so that its uses are not reported too.
func (s *Scope) Spoil(name string) {
	s.vars[name] = &variable{declaration: s.outer.vars[name].declaration, scope: s, wrong: true}
}

// Value returns the value of a variable of an instance, nil for none. It returns false when
// the value is wrong or not known.
func (e *Env) Value(s *Scope, name string) (any, Found, bool) {
	return e.evaluateVariable(e.vars.find(s, name))
}

// Peek returns the value that an instance was given for a variable, and does not count as a use of it.
// The value is nil when it is wrong or not known.
func (s *Scope) Peek(name string) (result any, isSecret bool) {
	v := s.vars[name]
	if v == nil || v.wrong {
		return nil, false
	}
	return v.value, v.secret
}

// Bind adds texts to the hash of the manifest, so that a saved plan is bound to them.
func (e *Env) Bind(texts ...string) { e.valueHash.Add(texts...) }

// locateTemplate returns the path of a template that a type names: in its folder, else in templates there,
// else beside the caller that has given the path.
func (e *Env) locateTemplate(f Frame, path string) string {
	if f.File.IsJinja {
		return e.locateForTask(f, "templates", path)
	}
	if !f.Scope.IsClosed() || filepath.IsAbs(path) || e.files.Read == nil {
		return path
	}
	if found := e.files.FindInFolder(f.Dir, path); found != "" {
		return found
	}
	for _, name := range f.Scope.outer.names {
		v := f.Scope.vars[name]
		if v == nil || v.caller == nil {
			continue
		}
		if text, _ := value.Text(v.value); text == path {
			if path = e.locateTemplate(*v.caller, path); !filepath.IsAbs(path) {
				path = filepath.Join(v.caller.Dir, path)
			}
			break
		}
	}
	return path
}

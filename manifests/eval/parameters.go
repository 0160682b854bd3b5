package eval

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// This file declares the `vars` of a task. Each call has its own Scope, in which they have the values of that call.

// ListParameters describes the variables under the `vars` of a task, and reports a malformed map or name. OpenCall reports the
// mistakes in their declarations.
func (e *Env) ListParameters(file *parse.File, vars *yaml.Node) (list []model.Parameter) {
	f := newFrame(file, "vars")
	if vars.Kind != yaml.MappingNode {
		_, _ = e.reader(f).RefuseForm(vars, model.Vars.String(), "write {NAME: DEFAULT}, or {NAME: null} for a required variable")
		return nil
	}
	for key, under := range parse.Pairs(vars) {
		if value.IsName(key.Value) {
			list = append(list, describeParameter(key.Value, under))
		} else {
			e.refuse(f, key, parse.Quote(key.Value)+" is no name of a variable", "use letters, digits, _ and -")
		}
	}
	return list
}

func describeParameter(name string, declared *yaml.Node) model.Parameter {
	p, fallback, isOptional := model.Parameter{Name: name}, declared, false
	if declares, _ := findDeclarationKeys(declared); declares != nil {
		if enum := parse.Lookup(declared, "enum"); enum != nil {
			for _, item := range enum.Content {
				p.Choices = append(p.Choices, parse.Target(item).Value)
			}
		}
		required := parse.Lookup(declared, "required")
		fallback, isOptional = parse.Lookup(declared, "default"), required != nil && required.Value == "false"
	}
	switch {
	case fallback == nil || parse.IsNull(fallback):
		p.IsRequired = !isOptional
	case fallback.Kind == yaml.ScalarNode && !value.HasExpression(fallback.Value):
		p.Default, p.HasLiteral = fallback.Value, true
	}
	return p
}

// OpenCall returns the scope of one call of the task in f. at is the place that gives the values. A required parameter without
// a value is no error, because such a task is disabled.
func (e *Env) OpenCall(f Frame, vars *yaml.Node, call *model.TaskCall, at model.Pos) *Scope {
	s := e.declareParameters(f, vars, call.Signature)
	for _, name := range s.names {
		v := s.vars[name]
		if text, isGiven := call.Values[name]; isGiven {
			v.isNull = false
			e.give(v, given{value: text, by: "the call of " + call.Task, at: at})
		} else {
			v.required = false
		}
	}
	for _, name := range s.names { // a default may use a later parameter
		e.checkVariable(s.vars[name], false)
	}
	return s
}

// DropComputedDefaults removes each value from a call that equals what the parameter's default evaluates to. It keeps the value if
// the default uses a fact, because the name of a call must not change when that fact is read.
func (e *Env) DropComputedDefaults(f Frame, vars *yaml.Node, call *model.TaskCall) {
	for _, p := range call.Parameters {
		text, isGiven := call.Values[p.Name]
		if !isGiven || p.IsRequired || p.HasLiteral {
			continue
		}
		s, factReads := e.declareParameters(f, vars, call.Signature), e.factReads
		for name, other := range call.Values {
			if name != p.Name {
				s.vars[name].given, s.vars[name].isNull = given{value: other, by: "the call of " + call.Task, at: s.vars[name].pos}, false
			}
		}
		result, _, ok := e.Value(s, p.Name)
		fallback, isText := value.Text(result)
		if isEqual := ok && isText && fallback == text; isEqual && e.factReads == factReads {
			delete(call.Values, p.Name)
		}
	}
}

// OpenSampleCall is like OpenCall, but makes up a value for each required parameter. The loader validates the commands and the
// references of a task with it, although nothing calls the task.
func (e *Env) OpenSampleCall(f Frame, vars *yaml.Node, signature *model.Signature) *Scope {
	s := e.declareParameters(f, vars, signature)
	for _, p := range signature.Parameters {
		if v := s.vars[p.Name]; p.IsRequired {
			v.secret, v.isListed, v.isNull, v.required = false, false, false, false
			v.given = given{value: makeSample(p, v.typ), by: bySample, at: v.pos}
		}
	}
	return s
}

// makeSample returns a valid value for a parameter, or nil for a list or a map.
func makeSample(p model.Parameter, typ value.Type) any {
	if len(p.Choices) > 0 {
		return p.Choices[0]
	}
	switch typ {
	case "", value.String:
		return strings.ToUpper(p.Name)
	case value.Bool:
		return "true"
	case value.List, value.Table:
		return nil
	}
	return "1"
}

// declareParameters returns a scope for one task, which also sees the variables of f.
func (e *Env) declareParameters(f Frame, vars *yaml.Node, signature *model.Signature) *Scope {
	s := NewScope(f.Scope, nil, nil, f.Scope.At())
	s.file, s.files, s.Item = f.File, map[*parse.File]bool{f.File: true}, f.Item
	e.sink.Spend(f.File.Pos(vars), budget.Variables, len(signature.Parameters))
	for key, under := range parse.Pairs(vars) {
		if signature.Has(key.Value) {
			v := &variable{}
			e.declare(newFrame(f.File, "vars"), key, under, v)
			v.isListed = e.listed[v.name]
			if v.fallback != nil && slices.Contains(model.ListUsedVariables(digests.Spell(v.fallback)), v.name) {
				v.caller = &f // its default means the manifest's variable of that name
			}
			s.add(v)
		}
	}
	return s
}

// TurnOffForValue returns the reason why a task with a required parameter is disabled until a call gives the value.
func (e *Env) TurnOffForValue(p *model.Parameter) string {
	return e.turnOff(model.OffForValue, model.Value{Text: p.Name + " has no value"})
}

// IsSecretParameter reports whether the declaration of a parameter, or the key `secrets`, makes its values secret.
func (e *Env) IsSecretParameter(vars *yaml.Node, name string) bool {
	declared := parse.Lookup(vars, name)
	if declares, _ := findDeclarationKeys(declared); declares != nil {
		if secret := parse.Lookup(declared, "secret"); secret != nil && secret.Value != "false" {
			return true
		}
	}
	return e.listed[name]
}

// bySample is the origin of the made-up value of a required parameter.
const bySample = "a sample"

// LookUpVariable returns the value of a variable in scope s as plain data. It returns false if there is no such value.
func (e *Env) LookUpVariable(s *Scope, name string) (any, bool) {
	if e.vars.find(s, name) == nil {
		return nil, false
	}
	result, _, ok := e.Value(s, name)
	return result, ok && result != nil
}

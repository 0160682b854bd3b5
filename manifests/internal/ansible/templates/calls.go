package templates

import (
	"reflect"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/filters"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/condition"
	"github.com/settle-cm/settle/model/value"
)

// CheckCall returns an error unless jinja.NAME is a supported lookup or filter.
func CheckCall(name string) *model.Advice {
	if jinja.IsLookup(name) {
		return nil
	}
	return filters.Check(name)
}

// Call evaluates a jinja.NAME(…) call in a ${…} expression. mistake is an error in the call itself, while out has the
// errors in the files that it reads. res.With is ignored.
func (s *Set) Call(res Resource, call condition.JinjaCall) (v any, mistake *model.Advice, out Output) {
	if len(call.Arguments) == 0 {
		return nil, &model.Advice{Message: value.JinjaPrefix + call.Name + " lacks its first argument"}, out
	}
	r := s.start(res)
	r.isTrial = call.IsTrial
	result, mayDiffer, failure := r.runCall(call)
	if mayDiffer && !r.unknown && !call.IsTrial {
		r.Sink.Note(r.Problem(r.Path.Pos, "ansible-core 2.19 and later may give "+value.JinjaPrefix+call.Name+" another result", outside.ChooseAnsible))
	}
	if failure != nil && failure.File == "" && !r.unknown {
		return nil, &failure.Advice, r.finish(nil)
	}
	return result, nil, r.finish(failure)
}

// runCall returns the result of a call, or null if it is undefined, and whether the result may differ under ansible-core
// 2.19.
func (r *rendering) runCall(call condition.JinjaCall) (v any, mayDiffer bool, failure *jinja.Error) {
	var results []any // the first is the result; the rest come from comparing Ansible versions
	operands, code := r.writeCall(call)
	operands["keep"] = &py.Func{Name: "keep", Call: func(a py.Args) py.Value {
		py.Defined(py.Find(a.List[0], py.Is[*py.Undefined])) // fail on an undefined element, rather than return null
		results = append(results, toValue(a.List[0]))
		return py.None{}
	}}
	context := jinja.Context{Rules: r.set.Rules, Lookup: func(name string) py.Value { return operands[name] }, Query: r.queryInCall, Budget: r.Sink.Budget}
	_, difference, failure := jinja.NewFile("", "{% do keep("+code+" | default(none)) %}").RenderBoth(context)
	if len(results) == 0 { // in ansible-core 2.19, an undefined element makes the whole result undefined
		return value.Null{}, false, failure
	}
	return results[0], difference != nil || !reflect.DeepEqual(results[0], results[len(results)-1]), failure
}

// writeCall translates a call to Jinja source, so that the filter behaves exactly as in a template. The arguments are
// passed as values, and CheckCall has validated the name.
func (r *rendering) writeCall(call condition.JinjaCall) (operands map[string]py.Value, code string) {
	c := converter{sink: r.Sink}
	operands = map[string]py.Value{"all": c.convert(call.Arguments), "named": c.convert(call.Named)}
	switch {
	case jinja.IsLookup(call.Name):
		return operands, call.Name + "(*all, **named)"
	case call.Name == "default" || call.Name == "d": // expressions do not distinguish null from undefined
		return operands, "(missing if all[0] is none else all[0]) | default(*all[1:], **named)"
	}
	return operands, "all[0] | " + call.Name + "(*all[1:], **named)"
}

// queryInCall runs a lookup that a ${…} expression calls directly.
func (r *rendering) queryInCall(function string, a py.Args) py.Value {
	l := r.newLookups(len(a.List))
	l.IsInExpression = true
	l.HidesTerms = len(r.Secrets()) > 0 // secrets are not tracked through the enclosing expression
	l.Suggest = func(name string) string {
		if r.unknown || r.Values.Declares(name) {
			return ""
		}
		return r.Values.Suggest(name, nil)
	}
	return l.Call(function, a)
}

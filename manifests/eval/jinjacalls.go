package eval

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/condition"
	"github.com/settle-cm/settle/model/value"
)

// attachJinja returns c with a handler for its jinja.NAME(…) calls.
func (e *Env) attachJinja(f Frame, pos model.Pos, c *condition.Condition, found *Found) *condition.Condition {
	if !c.CallsJinja() {
		return c
	}
	e.trackHidden()
	return c.WithJinja(func(call condition.JinjaCall) (any, *model.Advice) {
		values := &jinjaValues{env: e, frame: f, at: &yaml.Node{Kind: yaml.ScalarNode, Line: pos.Line, Column: pos.Column}}
		v, mistake, out := e.jinja.Call(values.resource(model.Value{Pos: pos}, nil), call)
		if values.take(out); !call.IsTrial {
			found.Add(values.found)
		}
		if mistake == nil && !out.OK {
			mistake = &model.Advice{} // already reported, or a value is unknown
		}
		if mistake != nil {
			return nil, mistake
		}
		if out.Sensitive {
			e.hide(v)
		}
		e.sink.Budget.Spend(budget.Steps, 5*value.Weigh(v))
		return value.ToNativeSpelled(v), nil
	})
}

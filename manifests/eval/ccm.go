package eval

import (
	"maps"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/ccmeval"
	"github.com/settle-cm/settle/manifests/internal/levels"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// ccmLoader implements ccmeval.Loader.
type ccmLoader struct{ *Env }

func (l ccmLoader) AdmitText(pos model.Pos, text string) bool { return l.admitText(pos, text) }

func (l ccmLoader) IsUnknown() bool { return l.isUnknown() }

func (l ccmLoader) GatherFacts(p ccmeval.Place, n *yaml.Node) bool {
	return l.gatherFacts(frameAt(p), n)
}

func (l ccmLoader) Lookup(p ccmeval.Place, n *yaml.Node, x *value.Expr) (any, bool) {
	var found Found
	v, ok := l.lookup(frameAt(p), n, x, &found)
	l.finish(Frame{}, found)
	return v, ok
}

func (l ccmLoader) ReadHierarchy(file *parse.File) *ccmeval.Hierarchy {
	h := levels.Read(file, true, l.sink)
	if h == nil {
		return nil
	}
	return &ccmeval.Hierarchy{Order: h.Order, IsDeep: h.Merge == levels.Deep}
}

func (l ccmLoader) CheckLevelName(p ccmeval.Place, n *yaml.Node, name string) bool {
	return l.checkLevelName(frameAt(p), n, name)
}

func frameAt(p ccmeval.Place) Frame { return Frame{File: p.File, Subject: p.Subject} }

// Apply gives the file of a scope its data: its own, with what a resource of type apply
// gives laid over it, else the data of the file that has the resource.
func (e *Env) Apply(f Frame, given *yaml.Node, file *parse.File, to *Scope) {
	over := e.ccmData.Inherit(f.ccmPlace().Scope)
	if given != nil {
		v, _, _ := e.Evaluate(f, given)
		m, isMap := value.ToNative(v).(map[string]any)
		if !isMap && v != nil {
			e.refuse(f, given, "want a map, got "+value.Describe(v), "write NAME: VALUE")
		}
		over = e.ccmData.WithGiven(m)
	}
	if e.sink.Spend(to.at, budget.Steps, 10*len(over)) { // each file keeps a copy
		e.ccmData.Apply(file, over, &to.data)
	}
}

// WarnQuoted warns of values in the commands of a CCM manifest that CCM would have
// put in as raw text, with another meaning: several words, or shell syntax.
func (e *Env) WarnQuoted(f Frame, v model.Value) {
	if e.ccm {
		e.ccmData.WarnQuoted(f.ccmPlace(), v)
	}
}

// leavesUnset reports whether the expanded node of a property leaves it unset.
func (e *Env) leavesUnset(p *model.Property, n *yaml.Node, fill *shape.Fill) bool {
	return e.ccm && e.ccmData.LeavesUnset(p, n, fill)
}

// DropUnset removes the properties that Read returned as unset: they have no position.
// Call it after defaults are inherited, because an empty property also cancels its default.
func (e *Env) DropUnset(values map[string]model.Value) {
	if e.ccm {
		maps.DeleteFunc(values, func(_ string, v model.Value) bool { return v.Pos == model.Pos{} })
	}
}

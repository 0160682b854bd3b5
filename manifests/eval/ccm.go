package eval

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/ccm"
	"github.com/settle-cm/settle/model/meter"
	"github.com/settle-cm/settle/model/value"
)

// lookupCCM returns the value of an expression in CCM's language. It returns false
// after noting why it leads to nothing.
func (e *Env) lookupCCM(f Frame, n *yaml.Node, x *value.Expr, found *Found) (any, bool) {
	result, ok := e.evaluateCCM(f, n, x.Path[0], false, func(p model.Advice) {
		found.Missing = append(found.Missing, f.Problem(f.File.Pos(n), x.Text+": "+p.Message, p.Suggestion))
	})
	if !ok {
		return nil, false
	}
	if number, ok := result.(float64); ok {
		return fmt.Sprint(number), true
	}
	return value.FromNative(result), true
}

// evaluateCCM evaluates an expression and warns of what it is missing. lenient makes
// missing values empty. It calls refuse with a mistake and returns false then.
func (e *Env) evaluateCCM(f Frame, n *yaml.Node, code string, lenient bool, refuse func(model.Advice)) (any, bool) {
	world := e.world
	if f.Scope != nil {
		world.Data, world.NoData = f.Scope.data, false
	}
	if world.Lenient = lenient; lenient { // in data, which cannot use itself
		world.Data, world.Environ = nil, nil
	}
	if !lenient && strings.Contains(code, "nviron") && e.isUnknown() {
		return nil, false
	}
	if !lenient {
		world.Environ = e.ccmEnviron()
	} else if namesEnviron().MatchString(code) {
		e.sink.Warn(f.Problem(f.File.Pos(n), "the environment is empty here, as in CCM", "use it in a resource, or give the value by --var or --fact"))
	}
	if strings.Contains(code, "acts") { // Facts, or a path of facts
		if !e.gatherFacts(f, n) {
			return nil, false
		}
		world.Facts = e.ccmFacts()
	}
	key := f.Scope.key(code)
	result, known := e.results[key]
	if !known || lenient {
		world.Budget = e.sink.Budget
		result.Result, result.err = world.Evaluate(code)
	}
	if !lenient { // many resources may have the same expression
		e.results = entry.Put(e.results, key, result)
	}
	if !e.sink.Spend(f.File.Pos(n), budget.Steps, meter.Size(result.Value)) {
		return nil, false
	}
	for _, w := range result.Warnings {
		e.sink.Warn(f.Problem(f.File.Pos(n), w.Message, w.Suggestion))
	}
	if result.err != nil {
		refuse(model.AdviceOf(result.err))
		return nil, false
	}
	return ccm.Normalize(result.Value), true
}

// namesEnviron matches an expression that reads the environment.
var namesEnviron = model.Pattern(`\bEnviron\b|["']environ\.`)

// ccmEnviron returns the whole environment, because an expression may compute a name.
func (e *Env) ccmEnviron() map[string]string {
	if e.world.Environ == nil {
		e.world.Environ = e.environ.All()
	}
	return e.world.Environ
}

// ccmFacts returns the gathered facts under CCM's names.
func (e *Env) ccmFacts() map[string]any {
	if e.world.Facts == nil {
		ours, _ := value.ToNative(e.facts.All).(map[string]any)
		given, _ := value.ToNative(e.facts.Given).(map[string]any)
		e.world.Facts = ccm.Facts(ours, given)
	}
	return e.world.Facts
}

// conditionCCM evaluates a condition in CCM's language. It returns false in ok after
// reporting a mistake.
func (e *Env) conditionCCM(f Frame, n *yaml.Node, text string) (holds, ok bool) {
	v, ok := e.evaluateCCM(f, n, text, false, func(p model.Advice) { e.refuse(f, n, p.Message, p.Suggestion) })
	if !ok {
		return false, false
	}
	holds, isBool := v.(bool)
	if !isBool {
		e.refuse(f, n, "want true or false, got "+value.Describe(value.FromNative(v)), `compare it: Facts.host.info.os == "linux"`)
	}
	return holds, isBool
}

// isCCMCondition reports whether a condition in a CCM manifest is in CCM's language.
// Without a name of either language, control is CCM's and when is settle's.
func (e *Env) isCCMCondition(f Frame, text string) bool {
	return e.ccm && (ccmNames().MatchString(text) || strings.HasPrefix(f.Property, "control") && !ownNames().MatchString(text))
}

var (
	ccmNames = model.Pattern(`lookup|Facts|Data|Environ`)
	ownNames = model.Pattern(`\b(var|env|host|each|version)\b`)
)

// optionalInCCM are the properties that CCM treats as not set when they are empty.
var optionalInCCM = []string{"alias", "provider", "cwd", "creates", "onlyif", "unless", "timeout", "returns", "source", "checksum", "username", "password", "extract_parent"}

// leavesUnset reports whether the expanded node of a property leaves it unset, as in
// checksum: ${ lookup('data.sum', "") }.
func (e *Env) leavesUnset(p *model.Property, n *yaml.Node, fill *shape.Fill) bool {
	if !e.ccm || !slices.Contains(optionalInCCM, p.Name) {
		return false
	}
	if e.world.NoData && fill != nil && strings.Contains(strings.ToLower(strings.Join(fill.From, "")), "data") {
		return false // a forgotten data file must not remove a guard or a checksum
	}
	if n.Value == model.PlaceholderByte && fill != nil && fill.Placeholders != nil { // a command of one value
		return fill.Placeholders.Items[0].Text == ""
	}
	return n.Value == "" && len(n.Content) == 0
}

// DropUnset removes the properties that Read returned as unset: they have no position.
// Call it after defaults are inherited, because an empty property also cancels its default.
func (e *Env) DropUnset(values map[string]model.Value) {
	if e.ccm {
		maps.DeleteFunc(values, func(_ string, v model.Value) bool { return v.Pos == model.Pos{} })
	}
}

package ccmeval

import (
	"fmt"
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

// Lookup evaluates an expression in CCM's language. On failure it appends the reason to missing and returns false.
func (e *Evaluator) Lookup(f Place, n *yaml.Node, x *value.Expr, missing *model.Problems) (any, bool) {
	result, ok := e.evaluate(f, n, x.Path[0], false, func(p model.Advice) {
		*missing = append(*missing, f.Problem(f.File.Pos(n), x.Text+": "+p.Message, p.Suggestion))
	})
	if !ok {
		return nil, false
	}
	if number, ok := result.(float64); ok {
		return fmt.Sprint(number), true
	}
	return value.FromNative(result), true
}

// evaluate evaluates an expression and reports its warnings. If lenient is set, missing values count as empty. On an error
// it calls refuse and returns false.
func (e *Evaluator) evaluate(f Place, n *yaml.Node, code string, lenient bool, refuse func(model.Advice)) (any, bool) {
	world, ok := e.worldFor(f, n, code, lenient)
	if !ok {
		return nil, false
	}
	key := scopedCode{f.Scope, code}
	result, known := e.results[key]
	if !known || lenient {
		world.Budget = e.Sink.Budget
		result.Result, result.err = world.Evaluate(code)
	}
	if !lenient { // many resources may have the same expression
		e.results = entry.Put(e.results, key, result)
	}
	if !e.Sink.Spend(f.File.Pos(n), budget.Steps, meter.Size(result.Value)) {
		return nil, false
	}
	for _, w := range result.Warnings {
		e.Sink.Warn(f.Problem(f.File.Pos(n), w.Message, w.Suggestion))
	}
	if result.err != nil {
		refuse(model.AdviceOf(result.err))
		return nil, false
	}
	return ccm.Normalize(result.Value), true
}

// worldFor returns the data, the facts and the environment that an expression may read.
func (e *Evaluator) worldFor(f Place, n *yaml.Node, code string, lenient bool) (ccm.World, bool) {
	world := e.world
	if f.Scope != nil {
		world.Data, world.NoData = f.Scope.data, false
	}
	if world.Lenient = lenient; lenient { // lenient is for the `data` section, which cannot refer to itself
		world.Data, world.Environ = nil, nil
	}
	if !lenient && strings.Contains(code, "nviron") && e.Loader.IsUnknown() {
		return world, false
	}
	if !lenient {
		world.Environ = e.environ()
	} else if namesEnviron().MatchString(code) {
		e.Sink.Warn(f.Problem(f.File.Pos(n), "the environment is empty here, as in CCM", "use it in a resource, or give the value by --var or --fact"))
	}
	if strings.Contains(code, "acts") { // matches both Facts and facts
		if !e.Loader.GatherFacts(f, n) {
			return world, false
		}
		world.Facts = e.facts()
	}
	return world, true
}

// namesEnviron matches an expression that reads the environment.
var namesEnviron = model.Pattern(`\bEnviron\b|["']environ\.`)

// environ returns the whole environment, because an expression may compute a name.
func (e *Evaluator) environ() map[string]string {
	if e.world.Environ == nil {
		e.world.Environ = e.Environ.All()
	}
	return e.world.Environ
}

// facts returns the gathered facts under CCM's names.
func (e *Evaluator) facts() map[string]any {
	if e.world.Facts == nil {
		ours, _ := value.ToNative(e.Facts.All).(map[string]any)
		given, _ := value.ToNative(e.Facts.Given).(map[string]any)
		e.world.Facts = ccm.Facts(ours, given)
	}
	return e.world.Facts
}

// Condition evaluates a condition in CCM's language. ok is false after an error was reported.
func (e *Evaluator) Condition(f Place, n *yaml.Node, text string) (holds, ok bool) {
	v, ok := e.evaluate(f, n, text, false, func(p model.Advice) { e.refuse(f, n, p.Message, p.Suggestion) })
	if !ok {
		return false, false
	}
	holds, isBool := v.(bool)
	if !isBool {
		e.refuse(f, n, "want true or false, got "+value.Describe(value.FromNative(v)), `compare it: Facts.host.info.os == "linux"`)
	}
	return holds, isBool
}

// IsCondition reports whether a condition in a CCM manifest uses CCM's language rather than settle's. If its identifiers do
// not show which, `control` is taken as CCM's and `when` as settle's.
func IsCondition(property, text string) bool {
	return ccmNames().MatchString(text) || strings.HasPrefix(property, "control") && !ownNames().MatchString(text)
}

var (
	ccmNames = model.Pattern(`lookup|Facts|Data|Environ`)
	ownNames = model.Pattern(`\b(var|env|host|each|version)\b`)
)

// optional are the properties that CCM treats as not set when they are empty.
var optional = []string{"alias", "provider", "cwd", "creates", "onlyif", "unless", "timeout", "returns", "source", "checksum", "username", "password", "extract_parent"}

// LeavesUnset reports whether a property counts as unset because it evaluated to an empty value, as in `checksum: ${
// lookup('data.sum', "") }`.
func (e *Evaluator) LeavesUnset(p *model.Property, n *yaml.Node, fill *shape.Fill) bool {
	if !slices.Contains(optional, p.Name) {
		return false
	}
	if e.world.NoData && fill != nil && strings.Contains(strings.ToLower(strings.Join(fill.From, "")), "data") {
		return false // a forgotten data file must not disable a guard (`unless`) or a checksum
	}
	if n.Value == model.PlaceholderByte && fill != nil && fill.Placeholders != nil { // the command consists of a single expression
		return fill.Placeholders.Items[0].Text == ""
	}
	return n.Value == "" && len(n.Content) == 0
}

package condition

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/meter"
	"github.com/settle-cm/settle/model/value"
)

// CompileValue is like Compile, but for an expression whose result may have any type. Using an unset environment variable
// is an error, except in a comparison, because the empty string could end up in a file.
func CompileValue(text string, names Names) (*Condition, error) {
	if strings.Contains(text, "//") && strings.Contains(quoted().ReplaceAllString(text, ""), "//") { // expr would treat the rest as a comment
		return nil, &Error{Line: 1, Column: 1, Message: `"//" does not divide`, Suggestion: "write int(A / B)"}
	}
	return compile(text, names, true)
}

var quoted = model.Pattern(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|` + "`[^`]*`")

// WithSelf returns a copy of the condition in which self refers to another resource.
func (c *Condition) WithSelf(self map[string]any) *Condition {
	checker := *c.checker
	checker.names.Self = self
	return &Condition{c.program, &checker}
}

// Sorts reports whether the expression calls sort or uniq, which turn value.Spelled items into plain strings.
func (c *Condition) Sorts() bool { return c.checker.sorts }

// Inputs returns the values that the expression can read, keyed by root name (var, host, …). The caller must not modify
// them.
func (c *Condition) Inputs() map[string]any { return c.checker.listValues() }

// ValueOf evaluates the expression with Inputs, or with other values of the same types. The result uses the representation
// of package value; an explicit nil becomes value.Null. The error is an *Error.
func (c *Condition) ValueOf(inputs map[string]any) (any, error) {
	result, wrong := c.run(inputs)
	if wrong != nil {
		return nil, wrong
	}
	v, err := toValue(result)
	if err != nil {
		return nil, &Error{Line: 1, Column: 1, Advice: model.AdviceOf(err), OfValues: true, NoValue: result == nil}
	}
	return v, nil
}

func (c *Condition) run(inputs map[string]any) (any, *Error) {
	result, err := c.program.run(inputs, c.checker.names.Budget)
	mistake, ok := errors.AsType[*Error](err)
	switch {
	case err == nil:
		return result, nil
	case errors.Is(err, meter.ErrTooLong):
		mistake = &Error{Line: 1, Column: 1, Message: "the condition would take too long: it visits every item of long lists", Suggestion: "compute the value outside and set a variable"}
	case errors.Is(err, meter.ErrOverflow):
		mistake = &Error{Line: 1, Column: 1, Message: meter.ErrOverflow.Error(), Suggestion: "compute with a larger unit"}
	case !ok:
		mistake = rewordError(c.checker.text, err)
	}
	mistake.OfValues = true
	return nil, mistake
}

// toValue converts an expr result to the representation of package value. A non-integer number becomes a string, as it does
// when read from YAML. Maps are sorted by key.
func toValue(result any) (any, error) {
	switch r := result.(type) {
	case nil:
		return nil, model.NewAdvice("the result is nothing", "write ?? and a default after it")
	case string, int, bool, value.Word, value.Spelled, value.Null:
		return r, nil
	case float64:
		return toNumber(r)
	case Version:
		return nil, model.NewAdvice("a version can only be compared", "leave out version(…)")
	case map[string]any:
		converted := make(map[string]any, len(r))
		for key, under := range r {
			v, err := toValue(withNull(under))
			if err != nil {
				return nil, err
			}
			converted[key] = v
		}
		return value.FromNative(converted), nil
	}
	return toList(result)
}

// withNull replaces nil with value.Null in a map value, including nested lists. Outside a map, nil usually comes from a
// missing key and remains an error.
func withNull(v any) any {
	list, isList := v.([]any)
	switch {
	case v == nil:
		return value.Null{}
	case !isList:
		return v
	}
	list = slices.Clone(list)
	for i := range list {
		list[i] = withNull(list[i])
	}
	return list
}

func toList(result any) ([]any, error) {
	items := reflect.ValueOf(result)
	if items.Kind() != reflect.Slice {
		return nil, fmt.Errorf("want a list, got %s", describeType(fmt.Sprintf("%T", result)))
	}
	list := make([]any, items.Len())
	for i := range list {
		var err error
		if list[i], err = toValue(items.Index(i).Interface()); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func toNumber(f float64) (any, error) {
	const exact = 1 << 53 // a float64 represents all integers up to this one exactly
	switch {
	case math.IsNaN(f) || math.IsInf(f, 0):
		return nil, model.NewAdvice("the result is not a number", "do not divide by zero")
	case f == math.Trunc(f) && math.Abs(f) <= min(exact, math.MaxInt):
		return int(f), nil
	}
	return strconv.FormatFloat(f, 'f', -1, 64), nil
}

// joinOption defines join. The expr builtin rejects lists of numbers, such as ports.
func joinOption() expr.Option {
	return expr.Function("join", func(params ...any) (any, error) {
		if items, _ := params[0].([]any); slices.Contains(items, nil) {
			return nil, &Error{Line: 1, Column: 1, Message: "join cannot join null or a missing key", Suggestion: "drop such items: filter(LIST, # != nil)"}
		}
		list, err := toList(params[0])
		if err != nil {
			return nil, fmt.Errorf("builtin join takes only array (got %T)", params[0])
		}
		separator, ok := params[1].(string)
		if !ok {
			return nil, fmt.Errorf("invalid argument for join (type %T)", params[1])
		}
		texts := make([]string, len(list))
		for i, item := range list {
			if texts[i], ok = value.Text(item); !ok {
				return nil, &Error{Line: 1, Column: 1, Message: "join cannot join " + value.Describe(item), Suggestion: "select a part of each item: join(map(LIST, .name), \" \")"}
			}
		}
		return strings.Join(texts, separator), nil
	}, new(func(any, string) string))
}

// asInserted is the internal function that stringCalls inserts. The space keeps the name from colliding with user
// identifiers.
const asInserted = "as inserted"

// stringCalls patches string(…) to format values as ${…} does. The expr builtin uses Go formatting: <nil>, [a b] and
// 2.4e+07.
type stringCalls struct{}

// Visit implements ast.Visitor.
func (stringCalls) Visit(at *ast.Node) {
	if n, ok := (*at).(*ast.BuiltinNode); ok && n.Name == "string" && len(n.Arguments) == 1 {
		ast.Patch(&n.Arguments[0], newCall(asInserted, n.Arguments[0]))
	}
}

func stringOptions() []expr.Option {
	return []expr.Option{expr.Patch(stringCalls{}), expr.Function(asInserted, func(params ...any) (any, error) {
		v, err := toValue(params[0])
		text, isText := value.Text(v)
		switch {
		case params[0] == nil:
			err = model.NewAdvice("string got null or a missing key", "write ?? and a default after it")
		case err == nil && !isText:
			err = model.NewAdvice("string cannot convert "+value.Describe(v), `name one value in it, or write join(LIST, " ")`)
		}
		if err != nil {
			return nil, &Error{Line: 1, Column: 1, Advice: model.AdviceOf(err)}
		}
		return text, nil
	})}
}

package condition

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"

	"github.com/expr-lang/expr"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/meter"
	"github.com/settle-cm/settle/model/value"
)

// CompileValue is Compile for the code of an expression, whose result may have any type. An
// environment variable that is not set is a mistake there, unless it is only compared: its
// empty string would end up in a file.
func CompileValue(text string, names Names) (*Condition, error) { return compile(text, names, true) }

// WithSelf returns the condition for another resource.
func (c *Condition) WithSelf(self map[string]any) *Condition {
	checker := *c.checker
	checker.names.Self = self
	return &Condition{c.program, &checker}
}

// Inputs returns the values that the code can read, by root. The caller must not change them.
func (c *Condition) Inputs() map[string]any { return c.checker.listValues() }

// ValueOf evaluates the code over Inputs, or over other values of the same types. The result is
// a value of package value. The error is an *Error.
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

// run evaluates the code.
func (c *Condition) run(inputs map[string]any) (any, *Error) {
	result, err := c.program.Run(inputs)
	mistake, ok := errors.AsType[*Error](err)
	switch {
	case err == nil:
		return result, nil
	case errors.Is(err, meter.ErrTooLong):
		mistake = &Error{Line: 1, Column: 1, Advice: model.Advice{Message: "the condition would take too long: it visits every item of long lists", Suggestion: "compute the value outside and set a variable"}}
	case !ok:
		mistake = rewordError(c.checker.text, err)
	}
	mistake.OfValues = true
	return nil, mistake
}

// toValue converts a result of the library. A number with a fraction becomes a string, as it is in
// YAML. Maps get the order of their keys.
func toValue(result any) (any, error) {
	switch r := result.(type) {
	case nil:
		return nil, model.NewAdvice("the result is nothing", "write ?? and a default after it")
	case string, int, bool, value.Word:
		return r, nil
	case float64:
		return toNumber(r)
	case Version:
		return nil, model.NewAdvice("a version can only be compared", "leave out version(…)")
	case map[string]any:
		converted := make(map[string]any, len(r))
		for key, under := range r {
			v, err := toValue(under)
			if err != nil {
				return nil, err
			}
			converted[key] = v
		}
		return value.FromNative(converted), nil
	}
	return toList(result)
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
	const exact = 1 << 53 // the largest integer that a float holds with all smaller ones
	switch {
	case math.IsNaN(f) || math.IsInf(f, 0):
		return nil, model.NewAdvice("the result is not a number", "do not divide by zero")
	case f == math.Trunc(f) && math.Abs(f) <= min(exact, math.MaxInt):
		return int(f), nil
	}
	return strconv.FormatFloat(f, 'f', -1, 64), nil
}

// joinOption defines join. That of the library refuses a list of numbers, such as ports.
func joinOption() expr.Option {
	return expr.Function("join", func(params ...any) (any, error) {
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
				return nil, &Error{Line: 1, Column: 1, Advice: model.Advice{Message: "join cannot join " + value.Describe(item), Suggestion: "select a part of each item: join(map(LIST, .name), \" \")"}}
			}
		}
		return strings.Join(texts, separator), nil
	}, new(func(any, string) string))
}

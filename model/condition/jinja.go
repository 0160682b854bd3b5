package condition

import (
	"strings"
	"unicode/utf8"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// The expr library supports neither named arguments nor dotted function names after a |. So jinja.f(a, key=b) is rewritten
// to jinja$f(a, key, b) before parsing. The rewrite preserves character offsets, for error messages.

// Internal names for rewritten Jinja calls. A space keeps a name from colliding with user identifiers.
const (
	jinjaMark   = "jinja$"
	callJinja   = "call jinja"
	jinjaCaller = "jinja caller"
)

// JinjaCall is a call of a Jinja filter or lookup, written jinja.NAME(…) in an expression.
type JinjaCall struct {
	Name      string
	Arguments []any     // in the representation of package value
	Named     value.Map // arguments written as KEY=VALUE
	IsTrial   bool      // a re-evaluation with placeholders for the secrets; errors are ignored
}

// JinjaCaller executes a JinjaCall. The result has the form that value.ToNativeSpelled returns.
type JinjaCaller func(JinjaCall) (any, *model.Advice)

// CallsJinja reports whether the expression calls jinja.NAME. If so, call WithJinja before evaluating it.
func (c *Condition) CallsJinja() bool { return c.checker.jinja.isUsed }

// WithJinja returns a copy of the condition that uses call to execute its jinja.NAME calls.
func (c *Condition) WithJinja(call JinjaCaller) *Condition {
	checker := *c.checker
	checker.jinja.call = call
	return &Condition{c.program, &checker}
}

// jinjaCalls describes the jinja.NAME calls in one expression.
type jinjaCalls struct {
	keys   map[int]bool // character offsets of the argument names
	isUsed bool
	call   JinjaCaller
}

// jinjaToken matches a string literal, a bracket, or a name with any "(", "=" or "==" that follows it.
var jinjaToken = model.Pattern(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|` + "`[^`]*`" + `|[\w.]+(?:\(|\s*==?)?|[()\[\]{}]`)

// markJinjaCalls rewrites jinja.f(key=b) to jinja$f(key,b), which the expr library can parse.
func markJinjaCalls(text string) (string, jinjaCalls) {
	if !strings.Contains(text, value.JinjaPrefix) {
		return text, jinjaCalls{}
	}
	marked, calls := []byte(text), jinjaCalls{keys: map[int]bool{}}
	isOfJinja := []bool{false} // per open bracket: whether it starts a Jinja call
	for _, m := range jinjaToken().FindAllStringIndex(text, -1) {
		switch token := text[m[0]:m[1]]; token[len(token)-1] {
		case '(', '[', '{':
			isCall := strings.HasPrefix(token, value.JinjaPrefix) && strings.Count(token, ".") == 1
			if isCall {
				copy(marked[m[0]:], jinjaMark)
			}
			isOfJinja = append(isOfJinja, isCall)
		case ')', ']', '}':
			isOfJinja = isOfJinja[:max(1, len(isOfJinja)-1)]
		case '=':
			if isOfJinja[len(isOfJinja)-1] && argumentKey().MatchString(text[:m[1]]) {
				marked[m[1]-1] = ','
				calls.keys[utf8.RuneCountInString(text[:m[0]])] = true
			}
		}
	}
	return string(marked), calls
}

var argumentKey = model.Pattern(`[(,]\s*[A-Za-z_]\w*\s*=$`)

// findJinjaName returns NAME for a call of jinja.NAME, else "".
func findJinjaName(n *ast.CallNode) string {
	callee, ok := n.Callee.(*ast.IdentifierNode)
	if !ok || !strings.HasPrefix(callee.Value, jinjaMark) {
		return ""
	}
	return strings.TrimPrefix(callee.Value, jinjaMark)
}

// isJinjaResult reports whether n is a call inserted by jinjaCalls.Visit.
func isJinjaResult(n ast.Node) bool {
	call, ok := n.(*ast.CallNode)
	if !ok {
		return false
	}
	callee, ok := call.Callee.(*ast.IdentifierNode)
	return ok && callee.Value == callJinja
}

// findKey returns KEY if n is the name in a KEY=VALUE argument, and "" otherwise.
func (j jinjaCalls) findKey(n ast.Node) string {
	if name, ok := n.(*ast.IdentifierNode); ok && j.keys[n.Location().From] {
		return name.Value
	}
	return ""
}

// visitJinja validates a call of jinja.NAME.
func (c *checker) visitJinja(n *ast.CallNode, name string) {
	c.jinja.isUsed = true
	if c.names.CheckJinja == nil {
		c.refuse(n, value.JinjaPrefix+name+" is not possible here", "")
	} else if mistake := c.names.CheckJinja(name); mistake != nil {
		c.refuse(n, mistake.Message, mistake.Suggestion)
	}
	takesMissing := name == "default" || name == "d"
	for i, argument := range n.Arguments {
		if key := c.jinja.findKey(argument); key == "" {
			c.visitOptional(argument, takesMissing && i == 0)
		} else if i == len(n.Arguments)-1 {
			c.refuse(argument, "the argument "+key+" has no value", "write it after the =")
		}
	}
}

// Visit implements ast.Visitor. It replaces a jinja.NAME call with a call of callJinja, in which each argument is preceded
// by its name ("" if positional).
func (j jinjaCalls) Visit(at *ast.Node) {
	n, isCall := (*at).(*ast.CallNode)
	if !isCall || findJinjaName(n) == "" {
		return
	}
	arguments := []ast.Node{&ast.IdentifierNode{Value: jinjaCaller}, &ast.StringNode{Value: findJinjaName(n)}}
	key := ""
	for _, argument := range n.Arguments {
		if j.findKey(argument) == "" {
			arguments = append(arguments, &ast.StringNode{Value: key}, argument)
		}
		key = j.findKey(argument)
	}
	ast.Patch(at, newCall(callJinja, arguments...))
}

func (j jinjaCalls) options() []expr.Option {
	if !j.isUsed {
		return nil
	}
	return []expr.Option{expr.Patch(j), expr.Function(callJinja, runJinjaCall)}
}

func runJinjaCall(params ...any) (any, error) {
	answer, _ := params[0].(JinjaCaller)
	var call JinjaCall
	call.Name, _ = params[1].(string)
	for i := 2; i < len(params); i += 2 {
		v, err := toValue(withNull(convertScalars(params[i+1], keepFraction)))
		if err != nil {
			return nil, newCallError(model.AdviceOf(err).Message, model.SuggestionOf(err))
		}
		if key, _ := params[i].(string); key != "" {
			call.Named = append(call.Named, value.Entry{Key: key, Value: v})
		} else {
			call.Arguments = append(call.Arguments, v)
		}
	}
	result, mistake := answer(call)
	if mistake != nil {
		return nil, newCallError(mistake.Message, mistake.Suggestion)
	}
	return result, nil
}

// keepFraction wraps a non-integer float so that Jinja receives a number. toValue alone would convert it to a string.
func keepFraction(scalar any) any {
	f, isFloat := scalar.(float64)
	if !isFloat {
		return scalar
	}
	number, _ := toNumber(f) // toValue reports the error
	if text, ok := number.(string); ok {
		return value.Spelled{Text: text, How: value.Ansible}
	}
	return scalar
}

package condition

import (
	"fmt"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/vm/runtime"

	"github.com/settle-cm/settle/model/value"
)

// Internal functions that the words visitor inserts. The spaces keep the names from colliding with user identifiers.
const (
	wordAsBool = "word as bool"
	wordAsText = "word as text"
	wordEquals = "word equals"
	wordIn     = "word in"
)

// words patches an expression whose inputs contain a value.Word or value.Spelled (an unquoted YAML scalar such as True or
// yes). Such a scalar becomes a bool where a bool is needed, and a string everywhere else.
type words struct{}

func wordOptions() []expr.Option {
	return []expr.Option{
		expr.Patch(words{}),
		expr.Function(wordAsBool, func(p ...any) (any, error) { return asBool(p[0]), nil }),
		expr.Function(wordAsText, func(p ...any) (any, error) { return asText(p[0]), nil }),
		expr.Function(wordEquals, func(p ...any) (any, error) { return isEqual(p[0], p[1]), nil }),
		expr.Function(wordIn, func(p ...any) (any, error) {
			if list, ok := p[1].([]any); ok {
				return slices.ContainsFunc(list, func(item any) bool { return isEqual(p[0], item) }), nil
			}
			if _, ok := asText(p[1]).(string); ok {
				return nil, fmt.Errorf("invalid operation: in (mismatched types %T and string)", asText(p[0]))
			}
			return runtime.In(asText(p[0]), p[1]), nil
		}),
	}
}

// Visit implements ast.Visitor.
func (words) Visit(at *ast.Node) {
	switch n := (*at).(type) {
	case *ast.UnaryNode:
		wrapWord(&n.Node, wordAsBool)
	case *ast.ConditionalNode:
		wrapWord(&n.Cond, wordAsBool)
	case *ast.MemberNode:
		wrapWord(&n.Property, wordAsText)
	case *ast.PairNode:
		wrapWord(&n.Key, wordAsText)
	case *ast.CallNode:
		if callee, ok := n.Callee.(*ast.IdentifierNode); ok && (callee.Value == "toJSON" || callee.Value == callJinja) { // these functions need the unconverted scalar
			return
		}
		for i := range n.Arguments {
			wrapWord(&n.Arguments[i], wordAsText)
		}
	case *ast.BuiltinNode:
		patchArguments(n)
	case *ast.BinaryNode:
		patchOperands(at, n)
	}
}

// patchArguments converts value.Word and value.Spelled arguments to strings, except for builtins that pass list items
// through unchanged.
func patchArguments(n *ast.BuiltinNode) {
	keepsItems := slices.Contains([]string{"all", "any", "concat", "count", "filter", "find", "first", "flatten", "get", "last", "map", "none", "one", "values"}, n.Name)
	for i := range n.Arguments {
		switch body, isBody := n.Arguments[i].(*ast.PredicateNode); {
		case isBody && n.Name != "map":
			wrapWord(&body.Node, wordAsBool)
		case !isBody && (!keepsItems || n.Name == "get" && i > 0):
			wrapWord(&n.Arguments[i], wordAsText)
		}
	}
}

func patchOperands(at *ast.Node, n *ast.BinaryNode) {
	_, isRange := n.Right.(*ast.BinaryNode)
	mayHaveWord := mayBeWord(n.Left) || mayBeWord(n.Right)
	switch function := wordAsText; {
	case n.Operator == "??" || isNil(n.Left) || isNil(n.Right) || !mayHaveWord:
	case n.Operator == "==":
		ast.Patch(at, newCall(wordEquals, n.Left, n.Right))
	case n.Operator == "!=":
		ast.Patch(at, &ast.UnaryNode{Operator: "not", Node: newCall(wordEquals, n.Left, n.Right)})
	case n.Operator == "in" && (!isRange || n.Right.(*ast.BinaryNode).Operator != ".."):
		ast.Patch(at, newCall(wordIn, n.Left, n.Right))
	default:
		if slices.Contains([]string{"and", "or", "&&", "||"}, n.Operator) {
			function = wordAsBool
		}
		wrapWord(&n.Left, function)
		wrapWord(&n.Right, function)
	}
}

// mayBeWord reports whether the value of a node may be or contain a value.Word or value.Spelled.
func mayBeWord(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.StringNode, *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.NilNode, *ast.CallNode, *ast.UnaryNode:
		return isJinjaResult(n)
	case *ast.BinaryNode:
		return n.Operator == "??"
	}
	return true
}

func wrapWord(at *ast.Node, function string) {
	if mayBeWord(*at) {
		call := newCall(function, *at)
		ast.Patch(at, call)
	}
}

func asBool(v any) any {
	if truth, ok := value.Truth(v); ok {
		return truth
	}
	return value.Unspell(v)
}

// asText returns v with each value.Word and value.Spelled replaced by a plain string.
func asText(v any) any {
	if !hasWord(v) {
		return v
	}
	return convertScalars(v, func(scalar any) any {
		if w, ok := scalar.(value.Word); ok {
			return string(w)
		}
		return value.Unspell(scalar)
	})
}

func hasWord(v any) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, hasWord)
	case map[string]any:
		for _, under := range v {
			if hasWord(under) {
				return true
			}
		}
	case value.Word, value.Spelled:
		return true
	}
	return false
}

// isEqual implements ==. A scalar such as True or yes is compared as a bool if the other operand is a bool, and as a string
// otherwise.
func isEqual(a, b any) bool {
	if left, ok := a.([]any); ok {
		if right, ok := b.([]any); ok {
			return slices.EqualFunc(left, right, isEqual)
		}
	}
	_, aIsBool := a.(bool)
	if _, bIsBool := b.(bool); aIsBool || bIsBool {
		return runtime.Equal(asBool(a), asBool(b))
	}
	return runtime.Equal(asText(a), asText(b))
}

// typedWords replaces identifiers such as True and False in a condition with bool literals. Its value records whether it
// replaced any.
type typedWords bool

// Visit implements ast.Visitor.
func (t *typedWords) Visit(at *ast.Node) {
	if n, ok := (*at).(*ast.IdentifierNode); ok {
		if w, ok := value.ParseWord(n.Value).(value.Word); ok {
			ast.Patch(at, &ast.BoolNode{Value: w.Bool()})
			*t = true
		}
	}
}

// convertScalars returns a deep copy of v with convert applied to each scalar.
func convertScalars(v any, convert func(any) any) any {
	switch v := v.(type) {
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			list[i] = convertScalars(item, convert)
		}
		return list
	case map[string]any:
		m := make(map[string]any, len(v))
		for key, under := range v {
			m[key] = convertScalars(under, convert)
		}
		return m
	}
	return convert(v)
}

package shell

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// UsesArguments reports whether a text reads the arguments of its shell with "$@". A function has its own arguments,
// and so has the rest of a text after `set -- WORDS`.
func UsesArguments(text string) bool {
	if !strings.Contains(text, `"$@"`) {
		return false
	}
	file := parseText(text)
	if file == nil {
		return false
	}
	for _, statement := range file.Stmts {
		if hasAllArguments(statement) {
			return true
		}
		if call, isCall := statement.Cmd.(*syntax.CallExpr); isCall && replacesArguments(literalTexts(call.Args)) {
			return false
		}
	}
	return false
}

func replacesArguments(words []string) bool {
	if len(words) < 2 || words[0] != "set" {
		return false
	}
	isOption := strings.HasPrefix(words[1], "-") || strings.HasPrefix(words[1], "+")
	return !isOption || slices.Contains(words, "--")
}

func hasAllArguments(root syntax.Node) (isFound bool) {
	syntax.Walk(root, func(node syntax.Node) bool {
		if quoted, isQuoted := node.(*syntax.DblQuoted); isQuoted && len(quoted.Parts) == 1 {
			p, isParameter := quoted.Parts[0].(*syntax.ParamExp)
			isFound = isFound || isParameter && p.Short && p.Param.Value == "@"
		}
		_, isFunction := node.(*syntax.FuncDecl)
		return !isFunction && !isFound
	})
	return isFound
}

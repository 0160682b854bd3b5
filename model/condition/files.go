package condition

import (
	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model"
)

// visitFiles validates a call of files().
func (c *checker) visitFiles(n *ast.CallNode) {
	switch {
	case c.names.Files == nil:
		c.refuse(n, "files can stand only in for_each", `write for_each: ${files("sites/*.conf")}`)
	case len(n.Arguments) != 1 && len(n.Arguments) != 2:
		c.refuse(n, "files takes a pattern, and may take a list for the case that nothing matches", `write files("sites/*.conf")`)
	case len(n.Arguments) == 2 && isStringLiteral(n.Arguments[1]):
		c.refuse(n, "the second argument of files is a list for the case that nothing matches, and excludes nothing",
			`to exclude a file, write filter(files(PATTERN), # != "PATH"), and put the whole value in single quotes`)
	}
	c.visitAll(n.Arguments...)
}

func isStringLiteral(n ast.Node) bool {
	_, ok := n.(*ast.StringNode)
	return ok
}

// filesOption defines files(PATTERN) and files(PATTERN, FALLBACK).
func filesOption(match func(pattern string, mayBeEmpty bool) ([]string, *model.Advice), unused func([]string, []any)) expr.Option {
	return expr.Function("files", func(params ...any) (any, error) {
		pattern, ok := params[0].(string)
		if !ok {
			return nil, newCallError("files wants a string as its pattern", "")
		}
		paths, mistake := match(pattern, len(params) > 1)
		if mistake != nil {
			return nil, newCallError(mistake.Message, mistake.Suggestion)
		}
		if len(paths) == 0 {
			return params[1], nil
		}
		if fallback, ok := params[len(params)-1].([]any); ok && unused != nil {
			unused(paths, fallback)
		}
		list := make([]any, len(paths))
		for i, path := range paths {
			list[i] = path
		}
		return list, nil
	}, new(func(string) []any), new(func(string, []any) []any))
}

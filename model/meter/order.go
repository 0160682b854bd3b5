package meter

import (
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
)

// orderByKey makes keys, values and toPairs return their items in the order of the keys. The
// library returns the random order of a Go map, so a plan could differ from its apply.
func (p patcher) orderByKey(n *ast.Node, call *ast.BuiltinNode) {
	part := slices.Index([]string{"keys", "values", "toPairs"}, call.Name)
	if part < 0 {
		return
	}
	ast.Patch(n, &ast.BuiltinNode{Name: "toPairs", Arguments: call.Arguments}) // call may have a second parent
	p.seen[*n] = true
	wrap(n, func(values ...any) any {
		pairs := values[0].([][2]any)
		slices.SortFunc(pairs, func(a, b [2]any) int { return strings.Compare(textOf(a[0]), textOf(b[0])) })
		items := make([]any, len(pairs))
		for i, pair := range pairs {
			items[i] = [...]any{pair[0], pair[1], pair[:]}[part]
		}
		return items
	})
}

// textOf returns the text of a key. Only groupBy makes keys of other types.
func textOf(key any) string {
	if text, ok := key.(string); ok {
		return text
	}
	return fmt.Sprint(key)
}

package condition

import (
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model/value"
)

// visitOutput loads the value for a path that begins with output.TYPE.NAME.OUTPUT.
func (c *checker) visitOutput(path []*ast.MemberNode) {
	const steps = 3 // TYPE, NAME and OUTPUT
	names := listNames(path)
	if len(names) < steps || slices.Contains(names[:steps], "") {
		c.refuse(path[0], "want output.TYPE.NAME.OUTPUT, with all three names written out", "only a path that stands alone can compute a name: ${output.site[each.key].root}")
		return
	}
	last := path[steps-1]
	v, err := c.names.Output(names[0], names[1], names[2])
	switch {
	case err == nil:
	case err.NoValue:
		c.noteMissing(last, err.Advice)
	default:
		c.refuse(last.Property, err.Message, err.Suggestion)
		return
	}
	c.outputs = mergeMaps(c.outputs, map[string]any{names[0]: map[string]any{names[1]: map[string]any{names[2]: v}}})
	c.checkKeys(v, path[steps:])
	c.addUse(value.OutputRoot+"."+strings.Join(names[:steps], "."), v, path[steps:])
}

package eval

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model/value"
)

// KeepVerbatim keeps each scalar of a variable as the string that was written, like the arguments of an `exec`. A template
// then neither reads `off` as false nor renders braces as Jinja.
func (d *Declared) KeepVerbatim(name string) {
	v := d.scope.vars[name]
	v.isVerbatim, v.value = true, makeVerbatim(v.value) // the default may already be evaluated
}

// makeVerbatim converts the scalars in v to strings, and drops null map entries and list items.
func makeVerbatim(v any) any {
	switch v := v.(type) {
	case value.Map:
		kept := make(value.Map, 0, len(v))
		for _, e := range v {
			if e.Value != (value.Null{}) {
				kept = append(kept, value.Entry{Key: e.Key, Value: makeVerbatim(e.Value)})
			}
		}
		return kept
	case []any:
		kept := make([]any, 0, len(v))
		for _, item := range v {
			if item != (value.Null{}) {
				kept = append(kept, makeVerbatim(item))
			}
		}
		return kept
	}
	switch text, isScalar := value.Text(v); {
	case !isScalar:
		return v
	case strings.Contains(text, "{"):
		return value.Spelled{Text: text, How: value.Unsafe}
	default:
		return text
	}
}

// refuseNullInside reports an error for each null below n, which makeVerbatim would silently drop. It does not follow
// aliases, whose targets may be large.
func (e *Env) refuseNullInside(f Frame, n *yaml.Node) {
	for _, child := range n.Content {
		if parse.IsNull(child) {
			e.refuse(f, child, shape.NullMessage, outside.NullSuggestion)
		}
		e.refuseNullInside(f, child)
	}
}

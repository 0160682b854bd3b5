package decode

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// keepWritten records the parts of a task that depend on its parameters, so that a rendered manifest still takes values.
func (d *decoder) keepWritten(frame eval.Frame, properties *yaml.Node, r *resource) {
	c := r.call
	if d.Written == nil || c.recipe == nil || len(c.Values) > 0 {
		return
	}
	written := outline.WrittenTask{File: frame.File, LacksValue: d.lacksOnlyValue(r.off)}
	var text strings.Builder
	for key, under := range parse.Pairs(properties) {
		if spelled := digests.Spell(under); c.IsUsedIn(spelled) || r.wrong[key.Value] {
			written.Properties = append(written.Properties, key, under)
			text.WriteString(spelled)
		}
	}
	if !c.IsInline {
		written.Vars = c.recipe.item.Vars
		text.WriteString(digests.Spell(written.Vars))
		for _, command := range c.recipe.item.Inline {
			text.WriteString(digests.Spell(command.Properties))
		}
		written.Others = d.listOtherVariables(frame, c.Signature, text.String())
	}
	if r.each != nil && strings.Contains(text.String(), "each.") {
		written.ItemKey, written.ItemValue = r.each.Key, r.each.Value
	}
	d.Written[d.body.Name] = written
}

// listOtherVariables returns the values of the variables in text that are no parameters.
func (d *decoder) listOtherVariables(frame eval.Frame, s *model.Signature, text string) (values map[string]any) {
	for _, name := range slices.DeleteFunc(model.ListUsedVariables(text), s.Has) {
		if result, ok := d.env.LookUpVariable(frame.Scope, name); ok {
			values = entry.Put(values, name, result)
		}
	}
	return values
}

package render

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// recipeWriter builds the map under `tasks`.
type recipeWriter struct {
	in     *Input
	all    *yaml.Node
	inline map[string]*yaml.Node // the commands in lists, by name; each precedes its list
}

// add renders a task.
func (w *recipeWriter) add(v *schema.Vocabulary, body *model.Body) {
	call := body.Origin.Call
	if call != nil && len(call.Values) > 0 {
		return
	}
	written, hasParameters := w.in.Written[body.Name]
	body.Off = body.Off && !written.LacksValue
	properties := renderRecipe(v, body, w.in.Dir)
	if hasParameters {
		restoreParameters(v, body, &written, properties)
	}
	if call != nil && call.IsInline {
		w.inline = entry.Put(w.inline, body.Name, properties)
		return
	}
	for i, step := range body.Each("steps") {
		if command := w.inline[step.Text]; command != nil {
			*findItem(parse.Lookup(properties, "steps"), i) = *command
		}
	}
	w.all.Content = append(w.all.Content, textNode(escape(body.Name), true), properties)
}

// renderRecipe returns the properties of a task, without the properties that loading implies.
func renderRecipe(v *schema.Vocabulary, body *model.Body, dir string) *yaml.Node {
	properties := &yaml.Node{Kind: yaml.MappingNode}
	hasText := body.Has("command") && body.Values["command"].Shape == model.Scalar
	for key, under := range parse.Pairs(renderProperties(v, body, dir)) {
		isShell := key.Value == "provider" && under.Value == "shell" && hasText
		if key.Value == "arguments" && under.Kind == yaml.ScalarNode { // loading would split a string
			under = &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle, Content: []*yaml.Node{under}}
		}
		if key.Value != "on_request" && !isShell {
			properties.Content = append(properties.Content, key, under)
		}
	}
	return properties
}

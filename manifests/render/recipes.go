package render

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// renderRecipe returns the name and the properties of a task, without the properties that loading implies.
func renderRecipe(v *schema.Vocabulary, body *model.Body, dir string) []*yaml.Node {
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
	return []*yaml.Node{textNode(escape(body.Name), true), properties}
}

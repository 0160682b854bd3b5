package render

import (
	"maps"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// A rendered task keeps its `vars`, and each property that uses them keeps its expressions. The other variables in these
// expressions become further `vars` of the task, because a rendered manifest has no others. The calls with values are omitted,
// because loading makes them again.

// restoreParameters replaces the rendered properties of a task that depend on its parameters by their written form.
func restoreParameters(v *schema.Vocabulary, body *model.Body, written *outline.WrittenTask, properties *yaml.Node) {
	for at := 0; at < len(written.Properties); at += 2 {
		key, under := written.Properties[at].Value, written.Properties[at+1]
		switch rendered := parse.Lookup(properties, key); {
		case body.Bool("sensitive") && v.IsSensitive(key):
			setProperty(properties, key, textNode(value.Redacted, true))
		case rendered != nil && (key == "require" || key == "steps"):
			restoreCalls(body, key, written, under, rendered)
		case key == "control":
			setProperty(properties, "when", textNode("true", true))
			fallthrough
		default:
			setProperty(properties, key, copyNode(under))
		}
	}
	if written.ItemKey != nil {
		setProperty(properties, "for_each", renderLoop(written))
	}
	if written.Vars == nil {
		return
	}
	vars := copyNode(written.Vars)
	for _, name := range slices.Sorted(maps.Keys(written.Others)) {
		declaration := &yaml.Node{Kind: yaml.MappingNode}
		setProperty(declaration, "default", renderData(written.Others[name]))
		setProperty(vars, name, declaration)
	}
	properties.Content = append([]*yaml.Node{textNode("vars", true), vars}, properties.Content...)
}

// restoreCalls gives each rendered reference that uses a parameter its written values. The task keeps its rendered name, which has
// the namespace.
func restoreCalls(body *model.Body, property string, written *outline.WrittenTask, under, rendered *yaml.Node) {
	byPos := map[model.Pos]string{}
	for _, item := range append([]*yaml.Node{under}, under.Content...) {
		if item = parse.Target(item); value.HasExpression(item.Value) && body.Origin.Call.IsUsedIn(item.Value) {
			byPos[written.File.Pos(item)] = item.Value
		}
	}
	for i, reference := range body.Each(property) {
		text, usesParameter := byPos[reference.Pos]
		if !usesParameter {
			continue
		}
		if name, values, hasValues := strings.Cut(text, " "); hasValues && !strings.Contains(name, "${") {
			name, _, _ = strings.Cut(reference.Text, " ")
			text = escape(name) + " " + values
		}
		*findItem(rendered, i) = *textNode(text, true)
	}
}

// findItem returns item i of a rendered list, or the single value in its place.
func findItem(rendered *yaml.Node, i int) *yaml.Node {
	if rendered.Kind == yaml.SequenceNode {
		return rendered.Content[i]
	}
	return rendered
}

// renderLoop returns a `for_each` that has only the item of a task.
func renderLoop(written *outline.WrittenTask) *yaml.Node {
	key, _ := value.Text(written.ItemKey)
	return &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{textNode(key, true), renderData(written.ItemValue)}}
}

// renderData returns the value of a variable, with its strings escaped.
func renderData(data any) *yaml.Node {
	var document yaml.Node
	_ = yaml.Unmarshal([]byte(value.JSON(data)), &document) // JSON is valid YAML
	var escapeAll func(n *yaml.Node)
	escapeAll = func(n *yaml.Node) {
		n.Value = escape(n.Value)
		for _, child := range n.Content {
			escapeAll(child)
		}
	}
	escapeAll(&document)
	return copyNode(document.Content[0])
}

// copyNode returns a copy of n without aliases, merge keys and comments.
func copyNode(n *yaml.Node) *yaml.Node {
	switch n = parse.Target(n); {
	case parse.IsNull(n):
		return textNode("null", false)
	case n.Kind == yaml.ScalarNode:
		return textNode(n.Value, n.ShortTag() == "!!str")
	}
	copied, children := &yaml.Node{Kind: n.Kind}, n.Content
	if n.Kind == yaml.MappingNode {
		children = parse.Flatten(n)
	}
	for _, child := range children {
		copied.Content = append(copied.Content, copyNode(child))
	}
	return flowIfEmpty(copied)
}

func setProperty(properties *yaml.Node, key string, n *yaml.Node) {
	if old := parse.Lookup(properties, key); old != nil {
		*old = *n
		return
	}
	properties.Style, properties.Content = 0, append(properties.Content, textNode(key, true), n)
}

package folders

import (
	"cmp"
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// Output is a value that each instance of a type exports, like a Terraform module's output.
type Output struct {
	Name, Description string
	Value             *yaml.Node
	Require           []*yaml.Node // unevaluated references to the resources that readers must wait for
	IsSecret          bool
}

var outputKeys = []string{"value", "description", "secret", "require"}

func (r reader) readOutputs(n *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		_, _ = r.shape("outputs").RefuseForm(n, "a map of outputs", "write each on a line of its own: NAME: VALUE")
		return
	}
	for key, under := range parse.Pairs(n) {
		out := Output{Name: key.Value, Value: under}
		if under.Kind == yaml.MappingNode {
			out.Value = parse.Lookup(under, "value")
		}
		switch {
		case !IsName(key.Value):
			r.refuse("outputs", key, fmt.Sprintf("%q is no name of an output", key.Value), "use lower-case letters, digits and _")
		case out.Value == nil || parse.IsNull(out.Value):
			r.refuse("outputs", key, "the output "+key.Value+" has no value", "write "+key.Value+": VALUE, and a map as "+key.Value+": {value: {…}}")
		default:
			r.readOutputKeys(&out, under)
			r.folder.Outputs = append(r.folder.Outputs, out)
		}
	}
}

func (r reader) readOutputKeys(out *Output, n *yaml.Node) {
	for key, under := range parse.Pairs(n) {
		switch key.Value {
		case "value":
		case "description":
			read, _ := r.shape("outputs").ReadText(under, "a description")
			out.Description = strings.Join(strings.Fields(read.Text), " ")
		case "secret":
			read, _ := r.shape("outputs").ReadBool(under)
			out.IsSecret = read.Bool
		case "require":
			_, _ = r.shape("outputs").Read(&model.Property{Kind: model.Lines}, under)
			out.Require = listNodes(under)
		default:
			suggestion := cmp.Or(entry.DidYouMean(schema.Near(key.Value, outputKeys, schema.ChoiceSynonyms)), "an output has "+strings.Join(outputKeys, ", "))
			r.refuse("outputs", key, "unknown key "+parse.Quote(key.Value), suggestion)
		}
	}
}

// listNodes returns the items of a list, or the node itself.
func listNodes(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode {
		return n.Content
	}
	return []*yaml.Node{n}
}

// describeOutputs returns help text with one paragraph per output, each preceded by a blank line.
func describeOutputs(f *Folder) string {
	var b strings.Builder
	for _, out := range f.Outputs {
		fmt.Fprintf(&b, "\n\n${output.%s.NAME.%s} is %s.", f.Name, out.Name, strings.TrimSuffix(cmp.Or(out.Description, "an output of the instance NAME"), "."))
	}
	return b.String()
}

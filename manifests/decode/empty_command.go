package decode

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// dropEmptyCommand removes a `command` that is written as "", so that the name is the command. An expression that gives an empty
// string stays an error, because a missing value must not run the name. properties and defs may be nil.
func dropEmptyCommand(v *schema.Vocabulary, properties *yaml.Node, defs *defaults, body *model.Body) {
	p := v.For(model.ForCommand)
	if p == nil || !body.Has(p.Name) {
		return
	}
	command := body.Values[p.Name]
	if command.Shape != model.Scalar || command.Text != "" {
		return
	}
	written := parse.Lookup(properties, p.Name)
	if command.Default {
		written = defs.written[p.Name]
	}
	if written != nil && parse.Target(written).Value == "" {
		delete(body.Values, p.Name)
	}
}

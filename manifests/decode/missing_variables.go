package decode

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// addMissingVariables adds the missing required variables in the properties of r to facts. If another fact decides whether r
// exists, the run would otherwise notice them only after it has changed something.
func addMissingVariables(facts []string, r *resource) []string {
	for _, id := range r.found.ListUnreadFacts() {
		if ownfacts.IsVariable(id) && !slices.Contains(facts, id) {
			facts = append(slices.Clip(facts), id)
		}
	}
	return facts
}

// noteMissingVariables handles a property that has no value, in a load that lacks required variables. It keeps a description
// as far as it is known, for the list of tasks. It records the references through which the resource could affect a run that
// selects other resources.
func (d *decoder) noteMissingVariables(frame eval.Frame, p *model.Property, n *yaml.Node, found eval.Found, body *model.Body) {
	missing := d.env.MissingVariables()
	ids := found.ListUnreadFacts()
	if len(missing.Variables) == 0 || len(ids) == 0 {
		return
	}
	switch p.Name {
	case "description":
		if n = parse.Target(n); n.Kind == yaml.ScalarNode {
			body.Values[p.Name] = d.nameAsFarAsKnown(frame, n).Value
		}
	case "subscribe", "before", "notify", entry.RestartOn, entry.Closes:
		for _, item := range append([]*yaml.Node{parse.Target(n)}, parse.Target(n).Content...) {
			if written := parse.Target(item).Value; value.HasExpression(written) {
				missing.AddReference(completeUnevaluated(written), ids)
			}
		}
	}
}

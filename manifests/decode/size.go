package decode

import (
	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// admit spends the budget for a resource, after defaults, aliases and for_each have given
// it its properties: a default of a thousand items costs a thousand items for each line
// that names a resource. It returns false after reporting that the budget is exhausted.
func (d *decoder) admit(v *schema.Vocabulary, body *model.Body, uses []model.ValueUse) bool {
	for name, value := range body.Values {
		spendOnValue(d.sink.Budget, v.ByName[name].Kind, &value)
	}
	d.sink.Budget.Spend(budget.CheckedBytes, weighWords(body.Name)) // it may be the command
	return d.sink.Spend(body.Pos, budget.Properties, len(body.Values)+len(uses))
}

// spendOnValue spends the budget for the value of a property.
func spendOnValue(b *budget.Budget, kind model.Kind, v *model.Value) {
	bytes, items := budget.CheckedBytes, budget.Items
	switch kind {
	case model.Refs:
		bytes, items = budget.TextBytes, budget.References
	case model.Text, model.Template:
		bytes = budget.TextBytes
	case model.CommandLine, model.CommandLines:
		b.Spend(bytes, weighWords(v.Text)-len(v.Text))
	case model.AnyValue: // its type converts it and checks it again
		b.Spend(items, 1)
	}
	b.Spend(bytes, len(v.Text))
	b.Spend(items, len(v.Items)+len(v.Pairs))
	for _, p := range v.Placeholders.Each() {
		b.Spend(bytes, len(p.Text))
	}
	for i := range v.Items {
		spendOnValue(b, kind, &v.Items[i])
	}
	for i := range v.Pairs {
		b.Spend(bytes, len(v.Pairs[i].Key))
		spendOnValue(b, kind, &v.Pairs[i].Value)
	}
}

// weighWords returns the cost of a command in bytes: its length, or more for very short
// words. They take as long to split, check and quote as usual ones.
func weighWords(text string) int {
	const usual = 6 // bytes
	words := 0
	for i := 1; i < len(text); i++ {
		if text[i-1] <= ' ' && text[i] > ' ' {
			words++
		}
	}
	return max(len(text), usual*words)
}

// spendOnNode spends the budget for a node that was read without becoming a value of a resource.
func spendOnNode(b *budget.Budget, n *yaml.Node) {
	n = parse.Target(n)
	if b.Spend(budget.Items, 1) && b.Spend(budget.TextBytes, len(n.Value)) {
		for _, child := range n.Content {
			spendOnNode(b, child)
		}
	}
}

package eval

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/internal/inventory"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model/value"
)

// noteVersions notes that a variable in use has another value under the rules of ansible-core 2.19.
// Where only the text of the value counts, a number and its string are the same.
func (e *Env) noteVersions(v *variable, keepsType bool) {
	if d := v.difference; d != nil && (!d.HasSameText || keepsType) {
		e.sink.Note(entry.Subject{Property: "vars"}.Problem(d.Pos, d.Message, d.Suggestion))
	}
}

// passesTypeOn reports whether the value of an expression may reach a template or another expression with its type.
func passesTypeOn(f Frame, n *yaml.Node) bool {
	return slices.Contains([]string{"with", "for_each", "vars", "include"}, f.Property) && expressions.IsSingle(n)
}

// isScalar reports whether the declared type of a variable decides between a number and its string.
func (v *variable) isScalar() bool { return v.isTyped && v.typ != value.List && v.typ != value.Table }

// watchVersions returns the inventory for an expression. It notes each value that has another text under the rules of 2.19.
func (e *Env) watchVersions(f Frame, n *yaml.Node, inv *inventory.Inventory) *inventory.Inventory {
	watched := *inv
	watched.Values = func(name string, hosts []string) []inventory.Value {
		values := inv.Values(name, hosts)
		for _, v := range values {
			if v.HasOtherText || v.Native != "" && f.isCode {
				e.sink.Note(f.Problem(f.File.Pos(n), "ansible-core 2.19 and later give "+name+" of the inventory another value", outside.ChooseAnsible))
				break
			}
		}
		return values
	}
	return &watched
}

package eval

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/inventory"
	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/model/value"
)

// noteVersions adds a note if the variable would have a different value under ansible-core 2.19. Unless keepsType is set, 8
// and "8" count as equal.
func (e *Env) noteVersions(v *variable, keepsType bool) {
	if d := v.difference; d != nil && (!d.HasSameText || keepsType) {
		e.sink.Note(entry.Subject{Property: "vars"}.Problem(d.Pos, d.Message, d.Suggestion))
	}
}

// passesTypeOn reports whether the value of an expression may reach a template or another expression with its type.
func passesTypeOn(f Frame, n *yaml.Node) bool {
	return slices.Contains([]string{"with", "for_each", "vars", "include"}, f.Property) && expressions.IsSingle(n)
}

// isScalar reports whether the variable is declared with a scalar type, so that 8 and "8" convert to the same value.
func (v *variable) isScalar() bool { return v.isTyped && v.typ != value.List && v.typ != value.Table }

// watchVersions returns a wrapper of inv that adds a note when an expression reads a value that differs under ansible-core
// 2.19.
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

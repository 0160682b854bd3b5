package eval

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/model"
)

// MayUseFacts reports whether a resource's values may depend on a fact. It assumes that a Jinja template may use any fact.
// Once a fact of another host has been read, it assumes the same of every expression, since such facts often arrive through
// loops or variables.
func (e *Env) MayUseFacts(s *Scope, uses []model.ValueUse, hasJinja bool) bool {
	if len(e.Peers().Reads) > 0 {
		return hasJinja || slices.ContainsFunc(uses, isOfProperty)
	}
	if !e.facts.Asked && !e.HasOwnFacts() {
		return false
	}
	return hasJinja || slices.ContainsFunc(uses, func(u model.ValueUse) bool {
		if rest, ok := strings.CutPrefix(u.Expression, "${var."); ok && !strings.Contains(rest, "host.") {
			return isMadeOfFacts(e.vars.find(s, nameAt(rest)))
		}
		return isOfProperty(u) && (strings.Contains(u.Expression, "host.") || strings.Contains(u.Expression, "output."))
	})
}

// UsesStandInFacts reports whether the load is for a host of the inventory, as in `settle validate`, but has read the facts
// of this machine. It is false if the user has given facts, and so has described the host.
func (e *Env) UsesStandInFacts() bool {
	if !e.facts.Asked || len(e.facts.Given) > 0 {
		return false
	}
	inv := e.givenInventory()
	return inv != nil && inv.IsPreview
}

// isOfProperty reports whether a value is used in a property, as opposed to a `when` condition.
func isOfProperty(u model.ValueUse) bool { return strings.HasPrefix(u.Expression, "${") }

func isMadeOfFacts(v *variable) bool {
	if v == nil || v.given.value != nil {
		return false
	}
	for _, source := range v.sources() {
		for x := range expressions.Paths(source.node) {
			if x.Root == "host" {
				return true
			}
		}
	}
	return false
}

// nameAt returns the first name of a path, such as "db" for "db.port}".
func nameAt(text string) string { return text[:max(0, strings.IndexAny(text, ".}[:\n"))] }

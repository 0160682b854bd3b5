package eval

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/internal/expressions"
	"github.com/settle-cm/settle/model"
)

// MayUseFacts reports whether a fact may be among the values of a resource. A Jinja template may use any fact.
// A fact of another host often comes through a loop or a variable, so any expression may have it.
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

// isOfProperty is false for a value in the when of a resource.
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

// nameAt returns the name at the start of a text, up to the end of an expression or the next step of its path.
func nameAt(text string) string { return text[:max(0, strings.IndexAny(text, ".}[:\n"))] }

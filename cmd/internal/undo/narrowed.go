package undo

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// A firewall rule whose sources the run has narrowed counts as revoked access. The removal of the wide rule and the creation
// of the narrow rules are kept together, because the port would otherwise be closed to everybody.

// isNarrowed reports whether it is a firewall rule that the run has replaced with narrower rules. That is not so if the
// run has only deleted the rule: an earlier run has then added the narrower rules, and its rollback removes them.
func (r *Record) isNarrowed(it *item) bool {
	if it.Narrowing == nil {
		return false
	}
	isNewRule := func(other *item) bool { return other.Former.IsAbsent && slices.Contains(it.Narrowing.To, other.Object) }
	return it.Narrowing.IsEdit || slices.ContainsFunc(r.items, isNewRule)
}

// listNarrowing returns the rules for which isNarrowed holds, and the rules that have replaced them.
func (r *Record) listNarrowing() map[model.Object]bool {
	rules := map[model.Object]bool{}
	for _, it := range r.items {
		if !r.isNarrowed(it) {
			continue
		}
		rules[it.Object] = true
		for _, narrow := range it.Narrowing.To {
			rules[narrow] = true
		}
	}
	return rules
}

package eval

import (
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
)

// usualFacts is an internal key of a type.yaml, which maps the name of a fact to its usual value. The fact must be plain text
// from a command. The value must be nil if the instance does not need the fact.
const usualFacts = "x-settle-usual-facts"

// assumeFact gives an unread fact its usual value, if the load may assume facts. That saves the load that would follow the
// reading.
func (e *Env) assumeFact(fact *ownFact) {
	n := parse.Lookup(parse.Lookup(fact.frame.File.Root, usualFacts), fact.key.Value)
	if n == nil || !fact.frame.Scope.IsClosed() {
		return
	}
	// Evaluate the value in every load, so that the manifest's hash does not depend on whether a fact was assumed.
	usual, _, _ := e.Evaluate(fact.frame, n)
	text, isText := usual.(string)
	isUnread := fact.value == nil && e.FactFailure(fact.id) == nil
	if isText && isUnread && e.own.mayAssume {
		fact.value = text
		e.own.assumed = entry.Put(e.own.assumed, fact.id, text)
	}
}

// ListAssumedFacts returns the usual values that were used in place of unread facts, by the id of the fact.
func (e *Env) ListAssumedFacts() map[string]string { return e.own.assumed }

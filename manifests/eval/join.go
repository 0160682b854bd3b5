package eval

import (
	"slices"

	"github.com/settle-cm/settle/manifests/internal/settings"
)

// Join sets a list property of an instance to items, the merged lists of two declarations of that instance. The result is
// unknown if either list is unknown.
func (e *Env) Join(s, other *Scope, name string, items []any) {
	a, b := e.vars.find(s, name), e.vars.find(other, name)
	_, found, isKnown := e.evaluateVariable(a)
	_, more, isKnownToo := e.evaluateVariable(b)
	found.Add(more)
	joined := *a // copy, since a may be a default shared by all instances
	joined.scope, joined.missing, joined.after, joined.wrong = s, slices.Clip(found.Missing), found.After, !isKnown || !isKnownToo
	joined.value, joined.facts, s.vars[name] = items, found.Facts, &joined
	names := settings.Unite(e.listSettingsOf(a), e.listSettingsOf(b))
	e.settings.byVariable[&joined] = names
}

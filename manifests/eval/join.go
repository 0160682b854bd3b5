package eval

import (
	"slices"

	"github.com/settle-cm/settle/manifests/internal/settings"
)

// Join gives a list of an instance the items that are joined from its own and from those of another declaration.
// It is unknown while one of the two is.
func (e *Env) Join(s, other *Scope, name string, items []any) {
	a, b := e.vars.find(s, name), e.vars.find(other, name)
	_, found, isKnown := e.evaluateVariable(a)
	_, more, isKnownToo := e.evaluateVariable(b)
	found.Add(more)
	joined := *a // the instances of a type share a default
	joined.scope, joined.missing, joined.after, joined.wrong = s, slices.Clip(found.Missing), found.After, !isKnown || !isKnownToo
	joined.value, s.vars[name] = items, &joined
	names := settings.Unite(e.listSettingsOf(a), e.listSettingsOf(b))
	e.settings.byVariable[&joined] = names
}

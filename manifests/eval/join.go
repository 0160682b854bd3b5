package eval

import (
	"slices"

	"github.com/settle-cm/settle/manifests/internal/settings"
)

// Join gives a list of an instance the value that join makes of its own and of that of another declaration.
// It is unknown while one of the two is.
func (e *Env) Join(s, other *Scope, name string, join func(ours, theirs []any) []any) {
	a, b := e.vars.find(s, name), e.vars.find(other, name)
	ours, found, isKnown := e.evaluateVariable(a)
	theirs, more, isKnownToo := e.evaluateVariable(b)
	found.Add(more)
	joined := *a // the instances of a type share a default
	joined.scope, joined.missing, joined.after, joined.wrong = s, slices.Clip(found.Missing), found.After, !isKnown || !isKnownToo
	first, _ := ours.([]any)
	second, _ := theirs.([]any)
	joined.value, s.vars[name] = join(first, second), &joined
	names := settings.Unite(e.listSettingsOf(a), e.listSettingsOf(b))
	e.settings.byVariable[&joined] = names
}

package project

import (
	"slices"

	"github.com/settle-cm/settle/model"
)

// setRedactor sets l.Redactor, and returns the warnings about secrets that cannot be hidden. A
// warning that only m.ListedValues cause becomes a note, because such a manifest passed --strict before settle 0.11.
func (l *Loaded) setRedactor(m *model.Manifest, environ []string) []model.Problem {
	unlisted := slices.DeleteFunc(slices.Clone(m.SecretValues), func(value string) bool {
		return slices.Contains(m.ListedValues, value)
	})
	warnings := l.makeRedactor(m, unlisted, environ)
	if len(m.ListedValues) == 0 {
		return warnings
	}
	for _, w := range l.makeRedactor(m, m.SecretValues, environ) {
		if !slices.Contains(warnings, w) {
			w.Note = true
			warnings = append(warnings, w)
		}
	}
	return warnings
}

// Package secrets does taint tracking for packages jinja and templates. Redaction finds only exact copies of a secret, so
// strings derived from one, such as by b64encode, must become secrets too. Start at Tracker.Follow.
package secrets

import (
	"slices"
	"strings"
	"unicode"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/secret"
)

// Tracker tracks the secrets of one rendering. A nil *Tracker tracks nothing.
type Tracker struct {
	Known func() []string // returns the manifest's secrets; the list only grows

	Derived []string // new secrets that the template derived
	Short   bool     // a derived secret is too short to be redacted

	lines []string // the lines of all secrets, since redaction works by line
	seen  int      // number of secrets from Known already added to lines
}

// Follow marks the strings in result as secrets if the operation transformed a secret in input or a.
func (t *Tracker) Follow(result, input py.Value, a py.Args) {
	if t == nil || !t.update() || py.Is[py.Bool](result) {
		return
	}
	if py.Is[py.Int](result) && len(py.Text(result)) < secret.MinLength { // probably a length or an index
		return
	}
	given := py.Scalars(py.NewList(input, py.NewList(a.List...), py.NewList(a.Named.Values...)))
	all := strings.Join(given, "\n")
	used := slices.DeleteFunc(slices.Clone(t.lines), func(line string) bool { return !strings.Contains(all, line) })
	if len(used) == 0 {
		return
	}
	for _, text := range py.Scalars(result) {
		// Count the occurrences: a filter may leave one copy of a secret intact and line-wrap another.
		isChanged := slices.ContainsFunc(used, func(line string) bool { return strings.Count(text, line) < strings.Count(all, line) })
		if isChanged && !slices.Contains(given, text) && text != "key" && text != "value" { // the keys that dict2items adds
			t.Add(text)
		}
	}
}

// ListSpared returns the parts of v, parsed from literal, that need not become secrets: strings that occur in literal
// outside any secret, and written. written is the last value printed into literal, whose secrets are already tracked; it
// may be nil.
func (t *Tracker) ListSpared(v, written py.Value, literal string) (texts []py.Value) {
	if t == nil || !t.update() {
		return nil
	}
	redactor, _ := secret.New(slices.DeleteFunc(slices.Clone(t.lines), func(line string) bool { return !strings.Contains(literal, line) }))
	if redactor == nil {
		return nil
	}
	if written != nil {
		texts = append(texts, written)
	}
	rest := redactor.Redact(literal)
	for _, text := range py.Scalars(v) {
		if strings.Contains(rest, text) {
			texts = append(texts, py.Str(text))
		}
	}
	return texts
}

// update imports new secrets from Known, and reports whether any secrets are tracked.
func (t *Tracker) update() bool {
	known := t.Known()
	for _, text := range known[t.seen:] {
		t.lines = append(t.lines, slices.DeleteFunc(lines(text), func(line string) bool { return len(line) < secret.MinLength })...)
	}
	t.seen = len(known)
	return len(t.lines) > 0
}

// Add marks each line of text as a secret.
func (t *Tracker) Add(text string) {
	isContent := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	all := lines(text)
	for _, line := range all {
		switch {
		case len(line) < secret.MinLength:
			t.Short = t.Short || line != "" && len(all) == 1 || strings.ContainsFunc(line, isContent) // ignore lines with only punctuation, such as JSON brackets
		case !slices.Contains(t.lines, line):
			t.lines, t.Derived = append(t.lines, line), append(t.Derived, line)
		}
	}
}

func lines(text string) []string {
	all := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	for i := range all {
		all[i] = strings.TrimSpace(all[i])
	}
	return all
}

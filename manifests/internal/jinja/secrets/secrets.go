// Package secrets follows secrets through the operations of a template. A redactor finds
// a secret only as it is, so a filter's result has to become a secret too.
package secrets

import (
	"slices"
	"strings"
	"unicode"

	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model/secret"
)

// Tracker follows the secrets of one rendering. The nil Tracker has none.
type Tracker struct {
	Known func() []string // returns the secrets of the manifest; later calls may append to them
	// SparesClear keeps the keys and the clear texts of a literal from becoming secrets.
	SparesClear bool

	Derived []string // the secrets that the template has made
	Short   bool     // it has made one that is too short to be redacted

	lines []string // of all secrets, as the redactor looks for them
	seen  int      // how many known secrets are in lines
}

// Follow notes the secrets in the result of an operation on input and arguments.
func (t *Tracker) Follow(result, input py.Value, a py.Args) {
	if t == nil || !t.update() || py.Is[py.Bool](result) {
		return
	}
	if py.Is[py.Int](result) && len(py.Text(result)) < secret.MinLength { // a length or a position
		return
	}
	given := py.Scalars(py.NewList(input, py.NewList(a.List...), py.NewList(a.Named.Values...)))
	all := strings.Join(given, "\n")
	used := slices.DeleteFunc(slices.Clone(t.lines), func(line string) bool { return !strings.Contains(all, line) })
	if len(used) == 0 {
		return
	}
	for _, text := range py.Scalars(result) {
		// One whole copy proves nothing about the others: a filter may have folded one of them.
		isChanged := slices.ContainsFunc(used, func(line string) bool { return strings.Count(text, line) < strings.Count(all, line) })
		if isChanged && !slices.Contains(given, text) && text != "key" && text != "value" { // the keys that dict2items adds
			t.Add(text)
		}
	}
}

// ListSpared returns what reading a literal has not derived from a secret: the value that was last written into it,
// whose secrets are known, and the texts of the result that the literal has outside of its secrets. written may be nil.
func (t *Tracker) ListSpared(v, written py.Value, literal string) (texts []py.Value) {
	if t == nil || !t.SparesClear || !t.update() {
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

// update takes over the secrets that have become known, and reports whether there are any.
func (t *Tracker) update() bool {
	known := t.Known()
	for _, text := range known[t.seen:] {
		t.lines = append(t.lines, slices.DeleteFunc(lines(text), func(line string) bool { return len(line) < secret.MinLength })...)
	}
	t.seen = len(known)
	return len(t.lines) > 0
}

// Add makes a secret of each line of a text.
func (t *Tracker) Add(text string) {
	isContent := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	all := lines(text)
	for _, line := range all {
		switch {
		case len(line) < secret.MinLength:
			t.Short = t.Short || line != "" && len(all) == 1 || strings.ContainsFunc(line, isContent) // not a bracket of JSON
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

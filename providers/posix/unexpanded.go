package posix

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// fileTools take their arguments as paths. They expand nothing themselves, and act on the wrong path without an error, whereas a
// program such as find, git or ssh may be meant to get a pattern or a variable.
var fileTools = []string{"cp", "ln", "ls", "mkdir", "mv", "rm", "test", "touch"}

// Unexpanded is a part of a line that its author very probably expects a shell to expand.
type Unexpanded struct {
	Text      string // the variable or substitution, or else the whole word
	IsForFile bool   // the program is one of fileTools, so the line cannot work
}

// FindUnexpanded returns the first variable or substitution outside single quotes, unquoted leading ~, or unquoted * outside an
// option. It ignores the values of placeholders.
func FindUnexpanded(line string, placeholders []model.Placeholder) (found Unexpanded, ok bool) {
	if !strings.ContainsAny(line, "$`~*") {
		return Unexpanded{}, false
	}
	line = strings.TrimSuffix(line, "\n")
	words, _ := splitWords(line, placeholders)
	for w := range words {
		if w.isFirst {
			found.IsForFile = slices.Contains(fileTools, path.Base(strings.Trim(w.text, `"'`)))
		}
		if found.Text = describeUnexpanded(w); found.Text != "" {
			return found, true
		}
	}
	return Unexpanded{}, false
}

// describeUnexpanded returns Unexpanded.Text for a word, or "".
func describeUnexpanded(w word) string {
	for start, rest := cutExpansion(w.open); start != ""; start, rest = cutExpansion(rest) {
		if !strings.HasPrefix(start, "${{") { // the loader warns of it
			shown, _ := describeExpansion(start)
			return shown
		}
	}
	isOptionOrURL := strings.HasPrefix(w.bare, "-") || strings.Contains(w.open, "://")
	if strings.HasPrefix(w.bare, "~") || strings.Contains(w.bare, "*") && !isOptionOrURL {
		return w.text
	}
	return ""
}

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

// starters run the program that follows them. With an option, they may start a shell, or the next word may be no program.
var starters = []string{"env", "sudo"}

// braces matches a list or a range that bash expands, as in {a,b} or {1..3}.
var braces = model.Pattern(`\{[^{}]*(?:,|\.\.)[^{}]*\}`)

// Unexpanded is a part of a line that its author very probably expects a shell to expand.
type Unexpanded struct {
	Text      string // the variable or substitution, or else the whole word
	IsForFile bool   // the program is one of fileTools, so the line cannot work
	HasBraces bool   // Text needs bash
}

// FindUnexpanded returns the first variable or substitution outside single quotes, unquoted leading ~, or unquoted * outside an
// option. For a file tool, braces count too. It ignores the values of placeholders.
func FindUnexpanded(line string, placeholders []model.Placeholder) (found Unexpanded, ok bool) {
	if !strings.ContainsAny(line, "$`~*{") {
		return Unexpanded{}, false
	}
	line = strings.TrimSuffix(line, "\n")
	words, _ := splitWords(line, placeholders)
	hasProgram := false
	for w := range words {
		if isVariable := !w.isFirst && assignment().MatchString(w.bare); !hasProgram && !isVariable {
			program := path.Base(strings.Trim(w.text, `"'`))
			found.IsForFile, hasProgram = slices.Contains(fileTools, program), !slices.Contains(starters, program)
		}
		if found.Text = describeUnexpanded(w); found.Text == "" && found.IsForFile && hasBraces(w) {
			found.Text, found.HasBraces = w.text, true
		}
		if found.Text != "" {
			return found, true
		}
	}
	return Unexpanded{}, false
}

func hasBraces(w word) bool { return !strings.Contains(w.bare, "${{") && braces().MatchString(w.bare) }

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

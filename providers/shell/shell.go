// Package shell hands a text to /bin/sh as it stands. Values that belong in it
// are quoted, each as its place in the text demands, so that a shell never sees
// anything in them.
package shell

import (
	"errors"
	"strings"

	"github.com/settle-cm/settle/model"
)

// errEmpty is the error of a text without a command.
var errEmpty = errors.New("command is empty")

// Argv returns the words that run the text in /bin/sh, whatever the user's own
// shell is, with the values of its placeholders inserted.
func (t *Texts) Argv(text string, placeholders []model.Placeholder) ([]string, error) {
	if len(text) > model.MaxCommand {
		return nil, model.AdviseLongCommand()
	}
	text, err := t.Fill(nil, text, placeholders)
	switch {
	case err != nil:
		return nil, err
	case strings.TrimSpace(text) == "":
		return nil, errEmpty
	}
	return []string{"/bin/sh", "-c", text}, nil
}

var stopsOnError = model.Pattern(`\bset\b[^\n;&|]*\s(-[a-zA-Z]*e|errexit)|\bpipefail\b`)

// quietGrep matches a pipe into grep -q. grep ends at its first match, so with pipefail the pipe
// fails whenever the command before it has more to write.
var quietGrep = model.Pattern(`[^|]\|\s*(\S*/)?[ef]?grep\s([^|;&\n]*\s)?(-[a-zA-Z]*q|--quiet|--silent)`)

// Warnings lists the parts of a text that may hide a failure. The
// values of its placeholders do not matter.
func Warnings(text string, _ []model.Placeholder) []model.Advice {
	if len(text) > model.MaxCommand {
		return nil
	}
	stops := (strings.Contains(text, "set") || strings.Contains(text, "pipefail")) && stopsOnError().MatchString(text)
	text = stripQuoted(text)
	var warnings []model.Advice
	if !strings.Contains(text, "<<") { // the text of a here-document is data
		warnings = model.WarnOfLookalikes(text)
	}
	if stops {
		return warnings
	}
	way, endsEarly := "begin with set -e", quietGrep().MatchString(text)
	if !endsEarly {
		way += ", or set shell: [/bin/bash, -euo, pipefail, -c]"
	}
	if countCommands(text) > 1 {
		warnings = append(warnings, model.Advice{Message: "only the last line decides whether it failed", Suggestion: way})
	}
	if hasPipe(text) && !endsEarly {
		warnings = append(warnings, model.Advice{Message: "only the last command of a pipe decides whether it failed", Suggestion: "set shell: [/bin/bash, -euo, pipefail, -c]"})
	}
	return warnings
}

// stripQuoted returns a text without comments and without the content of quotes,
// where neither a newline nor a pipe is syntax.
func stripQuoted(text string) string {
	var b strings.Builder
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			b.WriteString("''")
			i++
		case c == '\'' || c == '"':
			b.WriteString("''")
			if end := findClosingQuote(text, i); end < len(text) { // else it is an apostrophe, as in a here-document
				i = end
			}
		case c == '#' && (b.Len() == 0 || strings.IndexByte(" \t\n;", b.String()[b.Len()-1]) >= 0):
			comment, _, _ := strings.Cut(text[i+1:], "\n")
			i += len(comment)
		default:
			b.WriteByte(c)
		}
	}
	return b.String()
}

// findClosingQuote returns the offset of the quote that closes the one at an offset, or the
// end of the text.
func findClosingQuote(text string, open int) int {
	i := open + 1
	for ; i < len(text) && text[i] != text[open]; i++ {
		if text[i] == '\\' && text[open] == '"' {
			i++
		}
	}
	return i
}

// hasPipe reports whether a text has a | that is no part of || or >|.
func hasPipe(text string) bool {
	return strings.Count(text, "|") > 2*strings.Count(text, "||")+strings.Count(text, ">|")
}

// countCommands counts the lines that start a command of their own.
func countCommands(text string) int {
	n, goesOn := 0, false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		if !goesOn {
			n++
		}
		goesOn = strings.HasSuffix(line, "&&") || strings.HasSuffix(line, "|")
	}
	return n
}

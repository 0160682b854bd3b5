// Package shell hands a text to /bin/sh as it stands. Values that belong in it
// are quoted, each as its place in the text demands, so that a shell never sees
// anything in them.
package shell

import (
	"errors"
	"slices"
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
	text = stripQuoted(stripHeredocs(text))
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

// heredocOperator matches the operator of a here-document. Its groups are the - of <<-, and the delimiter.
var heredocOperator = model.Pattern(`(?:^|[^<])<<(-?)[ \t]*('[^']+'|"[^"]+"|[^\s<>|&;()'"]+)`)

// stripHeredocs returns a text without the bodies of its here-documents, which are data. If a delimiter never follows, the
// << is probably quoted or arithmetic, and the rest of the text is kept.
func stripHeredocs(text string) string {
	if !strings.Contains(text, "<<") {
		return text
	}
	var kept []string
	for rest := strings.Split(text, "\n"); len(rest) > 0; {
		line := rest[0]
		kept, rest = append(kept, line), rest[1:]
		for _, m := range heredocOperator().FindAllStringSubmatch(line, -1) {
			delimiter, allowsTabs := strings.Trim(m[2], `'"\`), m[1] != ""
			end := slices.IndexFunc(rest, func(l string) bool { return l == delimiter || allowsTabs && strings.TrimLeft(l, "\t") == delimiter })
			if end < 0 {
				return strings.Join(append(kept, rest...), "\n")
			}
			rest = rest[end+1:]
		}
	}
	return strings.Join(kept, "\n")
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

package posix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

// maxWarnings is how many warnings about one line are enough to show that it needs a shell.
// Repeated ones count too, or a line of equal words would have each of them worded.
const maxWarnings = 10

var assignment = model.Pattern(`^[A-Za-z_][A-Za-z0-9_]*=`)

// memberName matches the .x of $var.x.
var memberName = model.Pattern(`^\.[A-Za-z_]\w*`)

// Warnings lists the parts of a line that a shell would expand and settle does not. The
// values of its placeholders raise no warning.
func Warnings(line string, placeholders []model.Placeholder) []model.TextWarning {
	if !strings.ContainsAny(line, specialBytes) {
		return model.WarnOfLookalikes(line)
	}
	var all, distinct []model.TextWarning
	words, _ := splitWords(strings.TrimSuffix(line, "\n"), placeholders)
	for w := range words {
		if all = appendWarnings(all, w); len(all) >= maxWarnings {
			break
		}
	}
	for _, warning := range all {
		if !slices.Contains(distinct, warning) {
			distinct = append(distinct, warning)
		}
	}
	return distinct
}

// appendWarnings appends the warnings about one word.
func appendWarnings(warnings []model.TextWarning, w word) []model.TextWarning {
	const shell = "use provider: shell, or write provider: posix if it is meant as it stands"
	warnings = append(warnings, model.WarnOfLookalikes(w.bare)...)
	if !strings.ContainsAny(w.open, specialBytes) {
		return warnings
	}
	for start, rest := cutExpansion(w.open); start != "" && len(warnings) < maxWarnings; start, rest = cutExpansion(rest) {
		if name := memberName().FindString(rest); start == "$var" && name != "" {
			warnings = append(warnings, model.TextWarning{
				Message: fmt.Sprintf("%q is not expanded", start+name), Suggestion: "write ${var" + name + "}, or put the word in single quotes", IsError: true,
			})
		} else if !strings.HasPrefix(start, "${{") { // the loader warns of it
			shown, instead := describeExpansion(start)
			warnings = append(warnings, model.TextWarning{Message: fmt.Sprintf("%q is not expanded", shown), Suggestion: instead + shell})
		}
	}
	if why := explainUnread(w); why != "" {
		warnings = append(warnings, model.TextWarning{Message: fmt.Sprintf("%q %s", w.text, why), Suggestion: shell})
	}
	if w.isFirst && assignment().MatchString(w.bare) {
		warnings = append(warnings, model.TextWarning{
			Message: fmt.Sprintf("%q is taken for the program", w.text), Suggestion: "set variables with environment, or begin with env", IsError: true,
		})
	}
	return warnings
}

// cutExpansion returns the start of the first expansion in a text, and the text behind it. The
// start is $NAME, ${NAME, $( or a backquote, and "" for none.
func cutExpansion(text string) (start, rest string) {
	for i := range len(text) {
		end := i + 2
		switch {
		case text[i] == '`':
			end = i + 1
		case text[i] != '$' || end > len(text):
			continue
		case text[i+1] == '(':
		case text[i+1] == '{' || beginsName(text[i+1]):
			for end < len(text) && (beginsName(text[end]) || '0' <= text[end] && text[end] <= '9' || text[end] == '{' && text[i+1] == '{') {
				end++
			}
		default:
			continue
		}
		return text[i:end], text[end:]
	}
	return "", ""
}

func beginsName(c byte) bool { return c == '_' || 'a' <= c|0x20 && c|0x20 <= 'z' }

// describeExpansion completes the start of an expansion for a message, and returns what to
// write instead of it.
func describeExpansion(start string) (shown, instead string) {
	switch {
	case start == "$(":
		return "$(…)", ""
	case start == "`":
		return "`…`", ""
	case start == "${item":
		return start + "}", "write ${each.value}, "
	case strings.HasPrefix(start, "${"):
		start += "}"
	}
	return start, "write ${env.NAME} or ${var.NAME}, " // the name may be a secret
}

// explainUnread returns the warning about a word that only a shell would expand, "" for another word.
func explainUnread(w word) string {
	single := strings.IndexAny(w.bare, "&<>") // operators to a shell, and also common in data
	switch {
	case strings.Contains(w.open, "://"): // & and * are common in URLs
	case strings.HasPrefix(w.bare, "~"):
		return "is not expanded"
	case isOperator(w.bare): // refused by Argv
	case single >= 0:
		return "is passed on as it stands: no shell reads the " + w.bare[single:single+1]
	case strings.Contains(w.bare, "*") && !strings.HasPrefix(w.bare, "-"): // a program expands the pattern of its option itself
		return "is not expanded: it is passed on as it stands"
	}
	return ""
}

package ccmeval

import (
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/ccm"
	"github.com/settle-cm/settle/model/value"
)

// Split cuts a text of a CCM manifest into parts: CCM's expressions, and those of
// settle, which have a root and a dot right behind the brace.
func Split(text string) ([]value.Part, []value.Problem) {
	var parts []value.Part
	var problems []value.Problem
	from := 0
	literal := func(end int) {
		if end > from {
			parts = append(parts, value.Part{Text: text[from:end]})
		}
	}
	for _, m := range ccm.Find(text) {
		written := text[m.Start:m.End]
		if m.IsOpen {
			closing := strings.Repeat("}", strings.Count(written, "{"))
			problems = append(problems, value.Problem{At: m.Start, Advice: model.Advice{Message: "an expression begins with " + written + " and has no end",
				Suggestion: fmt.Sprintf("end it with %s, or write %s %q %s for the text itself", closing, written, written, closing)}})
			continue
		}
		if !isOurs(written) {
			literal(m.Start)
			parts = append(parts, value.Part{Text: written, At: m.Start, Expr: &value.Expr{Text: written, Root: Root, Path: []string{m.Code}}})
			from = m.End
			continue
		}
		if m.Start > from && text[m.Start-1] == '$' { // escaped
			literal(m.Start - 1)
			from = m.Start
			continue
		}
		literal(m.Start)
		ours, wrong := value.Parse(written)
		parts, problems = append(parts, ours...), append(problems, wrong...)
		from = m.End
	}
	literal(len(text))
	return parts, problems
}

// isOurs reports whether an expression in a CCM manifest is one of settle. The text for
// a redacted secret is, so that it is refused as such.
func isOurs(written string) bool {
	word, _, ok := strings.Cut(strings.TrimPrefix(written, "${"), ".")
	return ok && strings.HasPrefix(written, "${") && (word == "raw" || written == value.Redacted || slices.Contains(value.Roots, word))
}

// plainCharacters mean the same with and without quotes.
const plainCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-+=.,:/@%"

// isInQuotes reports whether the nth placeholder of a command is between quotes.
func isInQuotes(template string, n int) bool {
	var quote byte
	for i := 0; i < len(template); i++ {
		switch c := template[i]; {
		case c == model.PlaceholderByte[0] && n == 0:
			return quote != 0
		case c == model.PlaceholderByte[0]:
			n--
		case c == '\\' && quote != '\'':
			i++
		case quote == c:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		}
	}
	return false
}

// WarnQuoted warns of values in the commands of a CCM manifest that CCM would have
// put in as raw text, with another meaning: several words, or shell syntax.
func (e *Evaluator) WarnQuoted(f Place, v model.Value) {
	for _, item := range v.Each() {
		for i, p := range item.Placeholders.Each() {
			if strings.Trim(p.Text, plainCharacters) == "" && p.Text != "" || p.Raw || isInQuotes(item.Placeholders.Template, i) && !strings.ContainsAny(p.Text, "'\"`$\\") {
				continue
			}
			e.Sink.Warn(f.Problem(item.Pos, fmt.Sprintf("the value of %s is one word here, and CCM puts it in as raw text", p.Expr), "write the words of the command out, with one expression for each"))
		}
	}
}

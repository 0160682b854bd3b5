package excerpt

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	quotedWord = model.Pattern(`"[\pL\pN]{4,}"`)
	word       = model.Pattern(`[\pL\pN]{4,}`)
	// An unquoted password that begins with * or ! is an alias or a tag to YAML.
	aliasOrTag = model.Pattern(`(^\*|there is no &|^the tag !)[^\s*]\S*`)
)

// redactParts redacts the words of an advice that are parts of a secret among its values.
// A message may quote the half of a value before a colon, or the value in upper case.
func (w *Writer) redactParts(a model.Advice, values string) model.Advice {
	if w.redactor == nil || values == "" {
		return a
	}
	a.Message = w.redactWords(a.Message)
	secrets := slices.DeleteFunc(strings.Split(values, "\n"), func(line string) bool { return w.redact(line) == line })
	values = strings.ToLower(strings.Join(secrets, " "))
	hide := func(word string) string {
		if strings.Contains(values, strings.ToLower(word)) {
			return "***"
		}
		return word
	}
	return model.Advice{Message: word().ReplaceAllStringFunc(a.Message, hide), Suggestion: word().ReplaceAllStringFunc(a.Suggestion, hide)}
}

// redactWords redacts the quoted words of a message that are words of a secret. A secret may
// have come by an alias, or as the items of a list.
func (w *Writer) redactWords(message string) string {
	if len(w.words) == 0 {
		return message
	}
	return quotedWord().ReplaceAllStringFunc(message, func(quoted string) string {
		if w.words[strings.Trim(quoted, `"`)] {
			return `"***"`
		}
		return quoted
	})
}

// redact redacts the secrets in a text, also those that were cut.
func (w *Writer) redact(text string) string { return w.redactor.Redact(w.redactor.RedactCut(text)) }

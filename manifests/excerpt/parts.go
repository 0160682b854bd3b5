package excerpt

import (
	"strings"

	"github.com/settle-cm/settle/model"
)

var (
	quotedWord = model.Pattern(`"[\pL\pN]{4,}"`)
	word       = model.Pattern(`[\pL\pN]{4,}`)
	// An unquoted password that begins with * or ! is an alias or a tag to YAML.
	aliasOrTag = model.Pattern(`(^\*|there is no &|^the tag !)[^\s*]\S*`)
)

// redactParts redacts the words of an advice that are parts of its values, if a secret is among
// these. A message may quote the half of a value before a colon, or the value in upper case.
func (w *Writer) redactParts(a model.Advice, values string) model.Advice {
	if w.redactor == nil {
		return a
	}
	if w.redact(values) == values { // a secret may also have come by an alias, or as the items of a list
		a.Message = quotedWord().ReplaceAllStringFunc(a.Message, func(quoted string) string {
			if w.words[strings.Trim(quoted, `"`)] {
				return `"***"`
			}
			return quoted
		})
		return a
	}
	values = strings.ToLower(values)
	hide := func(word string) string {
		if strings.Contains(values, strings.ToLower(word)) {
			return "***"
		}
		return word
	}
	return model.Advice{Message: word().ReplaceAllStringFunc(a.Message, hide), Suggestion: word().ReplaceAllStringFunc(a.Suggestion, hide)}
}

// redact redacts the secrets in a text, also those that were cut.
func (w *Writer) redact(text string) string { return w.redactor.Redact(w.redactor.RedactCut(text)) }

// Package told reads what machines have sent. A machine that was taken over may send any text, and
// such a text must not control the terminal of an operator.
package told

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/report/escape"
)

// Unmarshal is json.Unmarshal for a document of a machine. Every text in it becomes one line
// without control characters.
func Unmarshal(doc []byte, into any) error {
	if isPlain(doc) {
		return json.Unmarshal(doc, into)
	}
	decoder := json.NewDecoder(bytes.NewReader(doc))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return err
	}
	escaped, err := json.Marshal(escapeTexts(value))
	if err != nil {
		return err
	}
	return json.Unmarshal(escaped, into)
}

// isPlain reports whether no text of a document needs escaping. That is so for most machines, and
// reading 10,000 of them has to be fast.
func isPlain(doc []byte) bool {
	return bytes.IndexFunc(doc, func(r rune) bool { return r == '\\' || r > '~' }) < 0
}

// Line returns a text as one line without control characters.
func Line(text string) string { return escape.Text(strings.ReplaceAll(text, "\n", "; ")) }

func escapeTexts(value any) any {
	switch v := value.(type) {
	case string:
		return Line(v)
	case []any:
		for i := range v {
			v[i] = escapeTexts(v[i])
		}
	case map[string]any:
		escaped := make(map[string]any, len(v))
		for key, element := range v {
			escaped[Line(key)] = escapeTexts(element)
		}
		return escaped
	}
	return value
}

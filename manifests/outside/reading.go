package outside

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/budget"
)

// ParseFact returns the value of the output or the file of a fact. No error quotes the text,
// which may be a secret.
func ParseFact(text, format string, spend *budget.Budget) (any, error) {
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return nil, errors.New("it is not UTF-8 text")
	}
	text = strings.TrimPrefix(text, "\ufeff")
	switch format {
	case "lines":
		lines := []any{}
		for line := range strings.Lines(strings.ReplaceAll(text, "\r", "\n")) {
			if line = strings.TrimSpace(line); line != "" {
				lines = append(lines, line)
			}
		}
		return lines, nil
	case "json":
		if err := checkJSON(text); err != nil {
			return nil, err
		}
		return parseTree(parse.FromJSON([]byte(text)), "JSON", spend)
	case "yaml":
		return parseTree([]byte(text), "YAML", spend)
	}
	return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")), nil
}

func checkJSON(text string) error {
	err := json.Unmarshal([]byte(text), new(json.RawMessage))
	if wrong, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("it is not valid JSON (line %d)", 1+strings.Count(text[:wrong.Offset], "\n"))
	}
	return err
}

func parseTree(data []byte, format string, spend *budget.Budget) (any, error) {
	sink := entry.NewSink("")
	sink.Budget = spend
	f := parse.Parse("", data, sink)
	if f.Root != nil {
		f.Check(parse.Counts{}, sink)
	}
	switch {
	case sink.Count() > 0:
		return nil, fmt.Errorf("it is not valid %s (line %d)", format, sink.Problems()[0].Line)
	case f.Root == nil || parse.IsNull(f.Root):
		return nil, errors.New("it is empty or null")
	}
	return PlainWithNull(f.Root), nil
}

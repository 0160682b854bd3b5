package outside

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// ParseFact parses a fact's raw command output or file content in the given format. Errors never quote the text, which may
// be a secret.
func ParseFact(text, format string, spend *budget.Budget) (any, error) {
	text = model.DecodeText(text)
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return nil, errors.New("it is not UTF-8 text")
	}
	switch format {
	case "lines":
		lines := []any{}
		for line := range strings.Lines(strings.ReplaceAll(text, "\r", "\n")) {
			if line = strings.TrimSpace(line); line != "" {
				lines = append(lines, line)
			}
		}
		return lines, nil
	case "json", "result", "stat": // "result" and "stat" arrive encoded as JSON
		return parseJSON(text, spend)
	case "yaml":
		return parseYAML(text, spend)
	}
	return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n")), nil
}

var errEmpty = errors.New("it is empty or null")

func parseYAML(text string, spend *budget.Budget) (any, error) {
	sink := entry.NewSink("")
	sink.Budget = spend
	f := parse.Parse("a YAML fact", []byte(text), sink)
	if f.Root != nil {
		f.Check(parse.Counts{}, sink)
	}
	switch {
	case spend.IsExhausted():
		return nil, spend.Err()
	case f.Exceeded != "":
		return nil, fmt.Errorf("it exceeds a limit: %s", f.Exceeded)
	case sink.Count() > 0 && f.Root != nil:
		return nil, fmt.Errorf("it has YAML that settle does not read, such as a repeated key, a tag or a second document (line %d)", sink.Problems()[0].Line)
	case sink.Count() > 0:
		return nil, fmt.Errorf("it is not valid YAML (line %d)", sink.Problems()[0].Line)
	case f.Root == nil || parse.IsNull(f.Root):
		return nil, errEmpty
	}
	return Written(f, f.Root), nil
}

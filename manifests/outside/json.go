package outside

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// jsonPerYAML is the number of JSON values that use as much memory as one yaml.Node.
const jsonPerYAML = 6

// parseJSON parses JSON into the same value as PlainWithNull would. It bypasses the YAML parser, because a fact would hit
// the limit on YAML nodes at half of its allowed size.
func parseJSON(text string, spend *budget.Budget) (any, error) {
	if !spend.Spend(budget.FileBytes, len(text)) {
		return nil, spend.Err()
	}
	r := jsonReader{text: text}
	wrong, isWrong := errors.AsType[*json.SyntaxError](json.Unmarshal([]byte(text), new(json.RawMessage)))
	if isWrong && !strings.HasSuffix(wrong.Error(), "exceeded max depth") { // r.read reports excessive nesting, at a lower limit
		r.at = int(wrong.Offset)
		return nil, r.fail("it is not valid JSON")
	}
	v, err := r.read(1)
	if !spend.Spend(budget.YAMLValues, r.values/jsonPerYAML) {
		return nil, spend.Err()
	}
	if v == (value.Null{}) {
		return nil, errEmpty
	}
	return v, err
}

// jsonReader parses JSON that is already known to be valid.
type jsonReader struct {
	text   string
	at     int
	values int // number of values and keys read so far
}

func (r *jsonReader) fail(reason string) error {
	return fmt.Errorf("%s (line %d)", reason, 1+strings.Count(r.text[:r.at], "\n"))
}

// peek skips separators, and returns the first byte of the next value or closing bracket.
func (r *jsonReader) peek() byte {
	for strings.IndexByte(" \t\r\n,:", r.text[r.at]) >= 0 {
		r.at++
	}
	return r.text[r.at]
}

func (r *jsonReader) read(depth int) (any, error) {
	r.values++
	first := r.peek()
	switch {
	case depth > entry.MaxDepth:
		return nil, r.fail(fmt.Sprintf("it exceeds a limit: nested deeper than %d levels", entry.MaxDepth))
	case first == '[':
		return r.readList(depth)
	case first == '{':
		return r.readMap(depth)
	case first == '"':
		return r.readString()
	}
	word := r.text[r.at:]
	if end := strings.IndexAny(word, " \t\r\n,]}"); end >= 0 {
		word = word[:end]
	}
	r.at += len(word)
	if word == "null" {
		return value.Null{}, nil
	}
	return value.ParseWord(word), nil
}

func (r *jsonReader) readList(depth int) ([]any, error) {
	list := []any{}
	for r.at++; r.peek() != ']'; {
		item, err := r.read(depth + 1)
		if err != nil {
			return nil, err
		}
		list = append(list, item)
	}
	r.at++
	return list, nil
}

func (r *jsonReader) readMap(depth int) (value.Map, error) {
	m, seen := value.Map{}, map[string]bool{}
	for r.at++; r.peek() != '}'; {
		key, err := r.readString()
		if err != nil {
			return nil, err
		}
		if seen[key] {
			return nil, r.fail("it has a key twice")
		}
		under, err := r.read(depth + 1)
		if err != nil {
			return nil, err
		}
		r.values++
		m, seen[key] = append(m, value.Entry{Key: key, Value: under}), true
	}
	r.at++
	return m, nil
}

func (r *jsonReader) readString() (string, error) {
	start := r.at
	for r.at++; r.text[r.at] != '"'; r.at++ {
		if r.text[r.at] == '\\' {
			r.at++
		}
	}
	r.at++
	if inner := r.text[start+1 : r.at-1]; !strings.Contains(inner, `\`) {
		return inner, nil
	}
	var text string
	err := json.Unmarshal([]byte(r.text[start:r.at]), &text)
	return text, err
}

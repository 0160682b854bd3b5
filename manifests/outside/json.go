package outside

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// jsonPerYAML is the number of JSON values that use as much memory as one yaml.Node.
const jsonPerYAML = 6

var errTooDeep = fmt.Errorf("it exceeds a limit: nested deeper than %d levels", entry.MaxDepth)

// parseJSON parses JSON into the same value as Written would, except that the last of several equal keys wins. It bypasses
// the YAML parser, because a fact would hit the limit on YAML nodes at half of its allowed size.
func parseJSON(text string, spend *budget.Budget) (any, error) {
	if !spend.Spend(budget.FileBytes, len(text)) {
		return nil, spend.Err()
	}
	if wrong, isWrong := errors.AsType[*json.SyntaxError](json.Unmarshal([]byte(text), new(json.RawMessage))); isWrong {
		return nil, explainSyntax(text, wrong)
	}
	r := jsonReader{Decoder: json.NewDecoder(strings.NewReader(text))}
	r.UseNumber()
	v := r.read(1)
	switch {
	case !spend.Spend(budget.YAMLValues, r.values/jsonPerYAML):
		return nil, spend.Err()
	case r.depth > entry.MaxDepth:
		return nil, errTooDeep
	case v == value.Null{}:
		return nil, errEmpty
	}
	return v, nil
}

// explainSyntax returns the error for a text that is not JSON. It omits the library's message, which quotes the text.
func explainSyntax(text string, wrong *json.SyntaxError) error {
	switch {
	case strings.TrimSpace(text) == "":
		return errEmpty
	case strings.HasSuffix(wrong.Error(), "exceeded max depth"):
		return errTooDeep
	}
	before, at, cause := text[:wrong.Offset-1], text[wrong.Offset-1], ""
	switch {
	case strings.HasPrefix(wrong.Error(), "unexpected end"):
		cause = ": it ends too early"
	case at == '/' || at == '#':
		cause = ": JSON has no comments"
	case (at == '}' || at == ']') && strings.HasSuffix(strings.TrimSpace(before), ","):
		cause = ": JSON allows no comma after the last item"
	}
	return fmt.Errorf("it is not valid JSON (line %d)%s", 1+strings.Count(before, "\n"), cause)
}

// jsonReader converts the tokens of valid JSON. json.Unmarshal would lose the order of the keys, which for_each and
// templates follow.
type jsonReader struct {
	*json.Decoder
	values int // number of values and keys read so far
	depth  int // of the deepest value so far
}

func (r *jsonReader) read(depth int) any {
	r.values, r.depth = r.values+1, max(r.depth, depth)
	token, _ := r.Token() // parseJSON has validated the text
	switch token {
	case json.Delim('['):
		return r.readList(depth)
	case json.Delim('{'):
		return r.readMap(depth)
	case nil:
		return value.Null{}
	}
	if number, ok := token.(json.Number); ok {
		return readScalar(&parse.File{Path: "a JSON fact"}, &yaml.Node{Value: string(number)})
	}
	return token // a string or a bool
}

func (r *jsonReader) readList(depth int) []any {
	list := []any{}
	for r.More() {
		list = append(list, r.read(depth+1))
	}
	_, _ = r.Token() // the closing bracket
	return list
}

func (r *jsonReader) readMap(depth int) value.Map {
	m, indexes := value.Map{}, map[string]int{}
	for r.More() {
		key, _ := r.read(depth).(string)
		if _, isRepeated := indexes[key]; !isRepeated {
			indexes[key] = len(m)
			m = append(m, value.Entry{Key: key})
		}
		m[indexes[key]].Value = r.read(depth + 1)
	}
	_, _ = r.Token() // the closing brace
	return m
}

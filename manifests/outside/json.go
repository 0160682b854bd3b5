package outside

import (
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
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
	if strings.TrimSpace(text) == "" {
		return nil, errEmpty
	}
	// ParseFact has validated the UTF-8. AllowInvalidUTF8 turns half a surrogate pair into U+FFFD, as in a JSON manifest.
	r := jsonReader{Decoder: jsontext.NewDecoder(strings.NewReader(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))}
	v, err := r.read()
	wrong, isWrong := errors.AsType[*jsontext.SyntacticError](err)
	switch rest := strings.TrimLeft(text[r.InputOffset():], " \t\r\n"); {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return nil, refuseJSON(text[:len(text)-1], ": it ends too early")
	case isWrong:
		return nil, explainSyntax(text, int(wrong.ByteOffset))
	case err != nil:
		return nil, err
	case rest != "":
		return nil, explainSyntax(text, len(text)-len(rest))
	case !spend.Spend(budget.YAMLValues, r.values/jsonPerYAML):
		return nil, spend.Err()
	case v == value.Null{}:
		return nil, errEmpty
	}
	return v, nil
}

var trailingComma = model.Pattern(`^,\s*[\]}]`)

// explainSyntax returns the error for a text that is not JSON from an offset on. It omits the library's message, which
// quotes the text.
func explainSyntax(text string, offset int) error {
	before, rest := text[:offset], text[offset:]
	if strings.IndexAny(rest, "/#") == 0 {
		return refuseJSON(before, ": JSON has no comments")
	}
	if comma := trailingComma().FindString(rest); comma != "" {
		return refuseJSON(before+comma, ": JSON allows no comma after the last item")
	}
	return refuseJSON(before, "")
}

// refuseJSON returns a syntax error with the line on which before ends.
func refuseJSON(before, cause string) error {
	return fmt.Errorf("it is not valid JSON (line %d)%s", 1+strings.Count(before, "\n"), cause)
}

// jsonReader converts JSON tokens to values. json.Unmarshal would lose the order of the keys, which for_each and
// templates follow.
type jsonReader struct {
	*jsontext.Decoder
	values int // number of values and keys read so far
}

func (r *jsonReader) read() (any, error) {
	isTooDeep := r.StackDepth() >= entry.MaxDepth
	token, err := r.ReadToken()
	r.values++
	switch kind := token.Kind(); {
	case err != nil:
		return nil, err
	case isTooDeep:
		return nil, errTooDeep
	case kind == jsontext.KindBeginArray:
		return r.readList()
	case kind == jsontext.KindBeginObject:
		return r.readMap()
	case kind == jsontext.KindNumber:
		return readScalar(&parse.File{Path: "a JSON fact"}, &yaml.Node{Value: token.String()}), nil
	case kind == jsontext.KindString:
		return token.String(), nil
	case kind == jsontext.KindNull:
		return value.Null{}, nil
	}
	return token.Bool(), nil
}

func (r *jsonReader) readList() ([]any, error) {
	list := []any{}
	for r.PeekKind() != jsontext.KindEndArray {
		item, err := r.read()
		if err != nil {
			return nil, err
		}
		list = append(list, item)
	}
	_, err := r.ReadToken() // the closing bracket
	return list, err
}

func (r *jsonReader) readMap() (value.Map, error) {
	m, indexes := value.Map{}, map[string]int{}
	for r.PeekKind() != jsontext.KindEndObject {
		name, err := r.read()
		if err != nil {
			return nil, err
		}
		key, _ := name.(string) // the decoder refuses other keys
		if _, isRepeated := indexes[key]; !isRepeated {
			indexes[key] = len(m)
			m = append(m, value.Entry{Key: key})
		}
		if m[indexes[key]].Value, err = r.read(); err != nil {
			return nil, err
		}
	}
	_, err := r.ReadToken() // the closing brace
	return m, err
}

package contract

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/settle-cm/settle/model"
)

// maxDepth is how deep a reply may be nested: far deeper than the contract,
// and far below the limit of the stack.
const maxDepth = 100

// maxValues is how many values a reply may hold: a helper gone wild must not cost
// the memory that they take.
const maxValues = 1 << 20

// maxTwice is how many keys given twice are told.
const maxTwice = 20

// shape is the kind of a JSON value.
type shape int

const (
	null shape = iota
	boolean
	number
	text
	array
	object
)

// String names the shape with its article.
func (s shape) String() string {
	return [...]string{"null", "a boolean", "a number", "a string", "an array", "an object"}[s]
}

// node is one JSON value as it was read.
type node struct {
	shape  shape
	text   string // of a string its value, of a number its digits
	truth  bool
	fields []field // of an object, in their order
	items  []node
}

type field struct {
	key string
	node
}

// reader builds nodes from the tokens of jsontext. It collects keys that are given twice
// instead of refusing them, because they do not matter inside an unknown key.
type reader struct {
	tokens *jsontext.Decoder
	data   []byte
	count  int       // values so far
	twice  []Problem // keys given twice

	redact func(text string) string // nil: nothing to redact
}

// read reads exactly one JSON object (or null, which is the empty one).
func read(data []byte, redact func(string) string) (node, []Problem, error) {
	// jsontext refuses this too, but an excerpt could then show a secret in another encoding.
	if at := invalid(data); at >= 0 {
		return node{}, nil, fmt.Errorf("the reply is not UTF-8: byte %d is %#02x", at, data[at])
	}
	r := &reader{tokens: jsontext.NewDecoder(bytes.NewReader(data), jsontext.AllowDuplicateNames(true)), data: data, redact: redact}
	isObject := r.tokens.PeekKind() == jsontext.KindBeginObject
	n, err := r.value(nil)
	end := int(r.tokens.InputOffset())
	rest := bytes.TrimLeft(data[end:], " \t\r\n")
	switch next := len(data) - len(rest); {
	case !isObject && (err != nil || len(rest) > 0):
		err = fmt.Errorf("the reply is not exactly one JSON object: it begins with %s; standard output is for the reply alone, a log belongs on standard error", r.begins(0))
	case !isObject && n.shape != null:
		err = fmt.Errorf("the reply is not an object but %s: %s", n.shape, r.begins(0))
	case err != nil, len(rest) == 0:
	case rest[0] == '{' || rest[0] == '[':
		err = fmt.Errorf("the reply is more than one JSON object: another value begins at byte %d: %s", next, r.begins(next))
	default:
		err = fmt.Errorf("the reply does not end with its JSON object: after byte %d comes %s", end, r.begins(next))
	}
	if err != nil {
		return node{}, nil, err
	}
	return n, r.twice, nil
}

// invalid returns where the first byte stands that is not UTF-8, or -1.
func invalid(data []byte) int {
	for at := 0; at < len(data); {
		r, size := utf8.DecodeRune(data[at:])
		if r == utf8.RuneError && size == 1 {
			return at
		}
		at += size
	}
	return -1
}

// begins shows the bytes from an offset on, escaped. Secrets are redacted before
// the text is cut: a part of one would no longer be recognised. Nothing is shown when
// the offset is inside of a secret, as with one that was not quoted for JSON.
func (r *reader) begins(at int) string {
	const most = 40
	rest := string(r.data[at:])
	if r.redact != nil {
		redact := func(text string) string { return r.redact(decodeUnicode(r.redact(text))) } // decoding spoils JSON inside JSON
		if rest = redact(rest); redact(string(r.data[:at]))+rest != redact(string(r.data)) {
			return `"***"`
		}
	}
	if len(rest) <= most {
		return strconv.QuoteToASCII(rest)
	}
	cut := most
	for !utf8.RuneStart(rest[cut]) {
		cut--
	}
	return strconv.QuoteToASCII(rest[:cut]) + "…"
}

var unicodeEscapes = model.Pattern(`(\\u[0-9a-fA-F]{4})+`)

// decodeUnicode replaces \u escapes by their characters, so that a secret that is
// partly escaped is recognised.
func decodeUnicode(text string) string {
	return unicodeEscapes().ReplaceAllStringFunc(text, func(escapes string) string {
		var units []uint16
		for i := 2; i < len(escapes); i += 6 {
			unit, _ := strconv.ParseUint(escapes[i:i+4], 16, 16) // the pattern has hex digits only
			units = append(units, uint16(unit))
		}
		return string(utf16.Decode(units))
	})
}

var trailingComma = model.Pattern(`^,\s*[\]}]`)

// next reads one token. at is the place that a syntax error names.
func (r *reader) next(at *place) (jsontext.Token, error) {
	token, err := r.tokens.ReadToken()
	wrong, isWrong := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case !isWrong:
		return token, err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return token, fmt.Errorf("the reply ends in the middle of the JSON object, after %d bytes, in %s", len(r.data), at)
	}
	cause, excerpt := wrong.Err.Error(), r.begins(int(wrong.ByteOffset))
	if strings.Contains(excerpt, "***") { // the cause quotes the start of the excerpt, without redaction
		cause = "syntax error"
	}
	if trailingComma().Match(r.data[wrong.ByteOffset:]) {
		cause = "JSON allows no comma after the last item"
	}
	return token, fmt.Errorf("the reply is not JSON: %s: %s, at byte %d, got %s", at, cause, wrong.ByteOffset, excerpt)
}

// value reads one value.
func (r *reader) value(at *place) (node, error) {
	if r.tokens.StackDepth() >= maxDepth {
		return node{}, fmt.Errorf("the reply is nested more than %d deep", maxDepth)
	}
	if r.count++; r.count > maxValues {
		return node{}, fmt.Errorf("the reply holds more than %d values", maxValues)
	}
	token, err := r.next(at)
	switch token.Kind() {
	case jsontext.KindBeginObject:
		return r.object(at)
	case jsontext.KindBeginArray:
		return r.array(at)
	case jsontext.KindString:
		return node{shape: text, text: token.String()}, nil
	case jsontext.KindNumber:
		return node{shape: number, text: token.String()}, nil
	case jsontext.KindTrue, jsontext.KindFalse:
		return node{shape: boolean, truth: token.Bool()}, nil
	}
	return node{}, err // null, or no token
}

// object reads an object, after its opening brace.
func (r *reader) object(at *place) (node, error) {
	n := node{shape: object}
	seen := map[string]bool{}
	for {
		token, err := r.next(at)
		if err != nil || token.Kind() == jsontext.KindEndObject {
			return n, err
		}
		key := token.String()
		inner := &place{up: at, key: key}
		if seen[key] && len(r.twice) < maxTwice {
			r.twice = append(r.twice, Problem{inner.String(), model.Advice{Message: "is given twice"}})
		}
		seen[key] = true
		v, err := r.value(inner)
		if err != nil {
			return n, err
		}
		n.fields = append(n.fields, field{key, v})
	}
}

// array reads a list, after its opening bracket.
func (r *reader) array(at *place) (node, error) {
	n := node{shape: array}
	for {
		if kind := r.tokens.PeekKind(); kind == jsontext.KindEndArray || kind == jsontext.KindInvalid {
			_, err := r.next(at)
			return n, err
		}
		v, err := r.value(&place{up: at, index: len(n.items), item: true})
		if err != nil {
			return n, err
		}
		n.items = append(n.items, v)
	}
}

// place is where a value stands; its text is made only when there is something to say.
type place struct {
	up    *place
	key   string
	index int
	item  bool // of an array
}

// String returns the path from the root, $.
func (p *place) String() string {
	switch {
	case p == nil:
		return "$"
	case p.item:
		return p.up.String() + "[" + strconv.Itoa(p.index) + "]"
	}
	return join(p.up.String(), p.key)
}

// join makes the path of a key: $.configuration.loglevel, and
// $.configuration["plugin.yaml"] where a point would mislead.
func join(path, key string) string {
	for i, c := range key {
		letter := c == '_' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
		if !letter && (i == 0 || c < '0' || c > '9') {
			return path + "[" + strconv.QuoteToASCII(key) + "]"
		}
	}
	if key == "" {
		return path + `[""]`
	}
	return path + "." + key
}

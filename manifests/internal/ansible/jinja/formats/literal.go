package formats

import (
	"strconv"
	"strings"
	"unicode/utf8"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
)

// ReadLiteral parses text as a Python list, dict or boolean literal; true, false and null are also accepted inside it. It
// returns nil for any other text.
func ReadLiteral(text string) py.Value {
	if text == "True" || text == "False" {
		return py.Bool(text == "True")
	}
	if !strings.HasPrefix(text, "[") && !strings.HasPrefix(text, "{") {
		return nil
	}
	r := literalReader{rest: text}
	v := r.value()
	if v != nil && strings.HasPrefix(strings.TrimLeft(r.rest, " \t"), ",") {
		if _, ok := r.items(""); ok {
			panic(unsupportedLiteral("a tuple"))
		}
	}
	if r.skipSpace(); r.rest != "" {
		return nil
	}
	if v != nil && r.hasSet {
		panic(unsupportedLiteral("a set"))
	}
	return v
}

func unsupportedLiteral(what string) *py.Error {
	return py.Errorf("Ansible reads the result as %s of Python, which is not supported", what).Suggest("write it as one expression that ends in | string")
}

// literalReader parses a Python literal. Its methods return nil on invalid syntax.
type literalReader struct {
	rest   string
	depth  int
	hasSet bool
}

var (
	literalSpace  = model.Pattern(`^(?:\s|#[^\n]*|\\\n)*`)
	literalString = model.Pattern(`^[uU]?(?:'''((?s:[^\\]|\\.)*?)'''|"""((?s:[^\\]|\\.)*?)"""|'((?s:[^'\\\n]|\\.)*)'|"((?s:[^"\\\n]|\\.)*)")`)
	literalNumber = model.Pattern(`^[-+]? *(?:\d[\d_]*\.[\d_]*(?:[eE][-+]?\d+)?|\.\d[\d_]*(?:[eE][-+]?\d+)?|\d[\d_]*[eE][-+]?\d+|(0[xXoObB][[:xdigit:]_]+|[1-9][\d_]*|0+))`)
	literalWords  = map[string]py.Value{
		"True": py.Bool(true), "true": py.Bool(true), "False": py.Bool(false), "false": py.Bool(false), "None": py.None{}, "null": py.None{},
	}
)

func (r *literalReader) skipSpace() { r.rest = r.rest[len(literalSpace().FindString(r.rest)):] }

func (r *literalReader) skip(mark string) (found bool) {
	r.skipSpace()
	r.rest, found = strings.CutPrefix(r.rest, mark)
	return found
}

func (r *literalReader) value() py.Value {
	const maxDepth = 500
	if r.depth++; r.depth > maxDepth {
		return nil
	}
	defer func() { r.depth-- }()
	switch {
	case r.skip("["):
		if items, ok := r.items("]"); ok {
			return py.NewList(items...)
		}
		return nil
	case r.skip("("):
		return r.tuple()
	case r.skip("{"):
		return r.dict()
	}
	for word, v := range literalWords {
		if r.skip(word) {
			return v
		}
	}
	if v := r.text(); v != nil {
		return v
	}
	return r.number()
}

// items parses values up to the closing bracket end. If end is "", it skips a comma and parses the rest of the text.
func (r *literalReader) items(end string) (items []py.Value, ok bool) {
	isEnd := func() bool { return r.skip(end) && (end != "" || r.rest == "") }
	if end == "" {
		r.skip(",")
	}
	for !isEnd() {
		item := r.value()
		if items = append(items, item); item == nil {
			return nil, false
		}
		if !r.skip(",") {
			return items, isEnd()
		}
	}
	return items, true
}

func (r *literalReader) tuple() py.Value {
	if r.skip(")") {
		return py.NewTuple()
	}
	first := r.value()
	if first == nil || r.skip(")") {
		return first
	}
	if !r.skip(",") {
		return nil
	}
	if more, ok := r.items(")"); ok {
		return py.NewTuple(append([]py.Value{first}, more...)...)
	}
	return nil
}

func (r *literalReader) dict() py.Value {
	d := &py.Dict{}
	for !r.skip("}") {
		key := r.value()
		if key == nil {
			return nil
		}
		if !r.skip(":") {
			r.hasSet = true
		} else if v := r.value(); v != nil {
			d.Set(key, v)
		} else {
			return nil
		}
		if !r.skip(",") && !strings.HasPrefix(r.rest, "}") {
			return nil
		}
	}
	return d
}

// text parses and concatenates adjacent string literals, as Python does.
func (r *literalReader) text() (v py.Value) {
	var b strings.Builder
	for m := literalString().FindStringSubmatch(r.rest); m != nil; m = literalString().FindStringSubmatch(r.rest) {
		b.WriteString(Unescape(strings.Join(m[1:], "")))
		r.rest, v = r.rest[len(m[0]):], py.Str(b.String())
		r.skipSpace()
	}
	return v
}

func (r *literalReader) number() py.Value {
	m := literalNumber().FindStringSubmatch(r.rest)
	if m == nil {
		return nil
	}
	r.rest = r.rest[len(m[0]):]
	digits := strings.NewReplacer(" ", "", "_", "").Replace(m[0])
	if n, err := strconv.ParseInt(digits, 0, 64); err == nil {
		return py.Int(n)
	}
	f, err := strconv.ParseFloat(digits, 64)
	if err != nil || m[1] != "" {
		panic(py.Errorf("the number %s does not fit into 64 bits", digits))
	}
	return py.Float(f)
}

var escapeSequence = model.Pattern(`(?s)\\([0-7]{1,3}|x[[:xdigit:]]{2}|u[[:xdigit:]]{4}|U[[:xdigit:]]{8}|.)`)

// Unescape replaces the escape sequences of a Python string. Unknown sequences such as \d are kept.
func Unescape(s string) string {
	if !strings.Contains(s, `\`) {
		return s
	}
	return escapeSequence().ReplaceAllStringFunc(s, func(escape string) string {
		digits, base := escape[1:], 8
		switch i := strings.IndexByte(`abfnrtv\'"`, escape[1]); {
		case i >= 0:
			return "\a\b\f\n\r\t\v\\'\""[i : i+1]
		case escape[1] == '\n':
			return ""
		case strings.IndexByte("xuUN", escape[1]) >= 0 || escape[1] >= utf8.RuneSelf:
			digits, base = escape[2:], 16
		case escape[1] < '0' || escape[1] > '7':
			return escape
		}
		n, err := strconv.ParseInt(digits, base, 32)
		if err != nil || !utf8.ValidRune(rune(n)) {
			panic(py.Errorf("the escape %s is not supported", escape).Suggest(`write \\ for a backslash`))
		}
		return string(rune(n))
	})
}

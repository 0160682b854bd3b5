package jinja

import (
	"strconv"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model"
)

// readLiteral returns the list, the map or the boolean that a text is as a literal of Python, in
// which true, false and null count too. It returns nil for any other text.
func readLiteral(text string) py.Value {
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

// literalReader reads a literal. Its methods return nil at a text that is no literal.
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

// items reads values up to a closing bracket, or for "" those after a comma up to the end of the text.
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

// text reads strings in a row, which Python joins.
func (r *literalReader) text() (v py.Value) {
	var b strings.Builder
	for m := literalString().FindStringSubmatch(r.rest); m != nil; m = literalString().FindStringSubmatch(r.rest) {
		b.WriteString(unescape(strings.Join(m[1:], "")))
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

// Package formats reads and writes JSON and YAML as Python's json module and PyYAML do, and parses Python literals. Go's
// libraries format the same values differently. The Jinja packages, templates and inventory call it. Start at JSON.Write or
// YAML.Write.
package formats

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"unicode/utf16"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// JSON holds the options of json.dumps.
type JSON struct {
	Indent          string
	HasLines        bool // write each item on its own line
	Comma, Colon    string
	SortKeys, ASCII bool
}

// Write encodes v as JSON.
func (j JSON) Write(v py.Value) string { return j.write(v, 0) }

func (j JSON) write(v py.Value, depth int) string {
	if py.HasTag(v, py.Date) {
		return j.quote(strings.Replace(py.String(v), " ", "T", 1))
	}
	var parts []string
	switch v := py.Unmark(v).(type) {
	case py.Str:
		return j.quote(string(v))
	case *py.List:
		if v.IsLazy() {
			panic(py.Want("a list", v).Suggest("add | list"))
		}
		for _, item := range v.Items {
			parts = append(parts, j.write(item, depth+1))
		}
		return j.enclose("[", parts, "]", depth)
	case *py.Dict:
		for _, key := range keysOf(v, j.SortKeys) {
			name, ok := py.Unmark(key).(py.Str)
			if !ok {
				name = py.Str(j.write(key, 0))
			}
			parts = append(parts, j.quote(string(name))+j.Colon+j.write(v.Get(key), depth+1))
		}
		return j.enclose("{", parts, "}", depth)
	}
	return scalarText(v)
}

func keysOf(d *py.Dict, sorted bool) []py.Value {
	if !sorted {
		return d.Keys
	}
	return py.Sorted(d.Keys, func(key py.Value) py.Value { return key }, false)
}

// scalarText formats a number, boolean or null for JSON or YAML.
func scalarText(v py.Value) string {
	switch v := v.(type) {
	case py.None:
		return "null"
	case py.Bool, py.Int:
		return strings.ToLower(py.Repr(v))
	case py.Float:
		if !math.IsInf(float64(v), 0) && !math.IsNaN(float64(v)) {
			return py.Repr(v)
		}
	}
	panic(py.Want("a string, finite number, boolean, null, list or map", v))
}

func (j JSON) enclose(start string, parts []string, end string, depth int) string {
	if len(parts) == 0 || !j.HasLines {
		return start + strings.Join(parts, j.Comma) + end
	}
	outer := "\n" + strings.Repeat(j.Indent, depth)
	return start + outer + j.Indent + strings.Join(parts, j.Comma+outer+j.Indent) + outer + end
}

func (j JSON) quote(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch i := strings.IndexRune("\"\\\n\r\t\b\f", r); {
		case i >= 0:
			b.WriteString(`\` + `"\nrtbf`[i:i+1])
		case r < ' ' || r > '~' && j.ASCII:
			for _, unit := range utf16.AppendRune(nil, r) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		default:
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}

// ReadJSON parses a JSON document.
func ReadJSON(text string) py.Value {
	if err := json.Unmarshal([]byte(text), new(json.RawMessage)); err != nil {
		panic(py.Errorf("read JSON: %v", err))
	}
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	return readJSON(d)
}

func readJSON(d *json.Decoder) py.Value {
	token, _ := d.Token() // ReadJSON has validated the document
	switch token := token.(type) {
	case string:
		return py.Str(token)
	case bool:
		return py.Bool(token)
	case json.Number:
		return supported(parseNumber(string(token)), string(token))
	case json.Delim:
		list, dict := py.NewList(), &py.Dict{}
		for d.More() {
			if token == '[' {
				list.Items = append(list.Items, readJSON(d))
			} else {
				dict.Set(readJSON(d), readJSON(d))
			}
		}
		if _, _ = d.Token(); token == '[' {
			return list
		}
		return dict
	}
	return py.None{}
}

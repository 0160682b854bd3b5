package formats

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// Flow selects which lists and maps are written in YAML flow style (in brackets).
type Flow uint8

// The values of default_flow_style: None, False and True.
const (
	FlowLeaves Flow = iota // only lists and maps that contain only scalars
	FlowNever
	FlowAlways
)

// YAML holds the options of yaml.dump.
type YAML struct {
	Indent, Width           int
	Flow                    Flow
	SortKeys, ExplicitStart bool
}

// emitter lays a document out as libyaml does.
type emitter struct {
	YAML
	strings.Builder
	column    int
	hasSpace  bool // the output ends with white space or an opening bracket
	onlyMarks bool // the current line has only indentation and list dashes
	seen      map[py.Value]bool
}

// context describes a value's position in the YAML document.
type context struct {
	indent        int // indentation of the enclosing collection; -1 at the top level
	inFlow, isKey bool
	isValue       bool // the node is a map value
}

// Write encodes v as a YAML document.
func (y YAML) Write(v py.Value) string {
	if y.Indent < 2 || y.Indent > 9 {
		y.Indent = 2
	}
	if y.Width < 0 {
		y.Width = 1 << 30
	} else if y.Width <= 2*y.Indent {
		y.Width = 80
	}
	e := &emitter{YAML: y, hasSpace: true, onlyMarks: true, seen: map[py.Value]bool{}}
	if y.ExplicitStart {
		e.word("---")
	}
	e.node(v, context{indent: -1})
	e.startLine(0)
	return e.String()
}

func (e *emitter) put(text string) {
	e.WriteString(text)
	e.column += utf8.RuneCountInString(text)
	e.hasSpace, e.onlyMarks = false, false
}

// word writes text, preceded by a space if needed.
func (e *emitter) word(text string) {
	if !e.hasSpace {
		e.put(" ")
	}
	e.put(text)
}

func (e *emitter) newline() {
	e.WriteByte('\n')
	e.column, e.onlyMarks = 0, true
}

// startLine pads to column indent. It begins a new line first, unless the current line has only indentation and dashes
// before that column.
func (e *emitter) startLine(indent int) {
	if !e.onlyMarks || e.column > indent || e.column == indent && !e.hasSpace {
		e.newline()
	}
	e.put(strings.Repeat(" ", indent-e.column))
	e.hasSpace, e.onlyMarks = true, true
}

// deeper returns the indentation of a flow collection or a folded scalar.
func (e *emitter) deeper(c context) int { return max(c.indent, 0) + e.Indent }

func (e *emitter) node(v py.Value, c context) {
	var keys, values []py.Value
	switch v := v.(type) {
	case *py.List:
		if v.IsLazy() || v.Kind == py.Group {
			panic(py.Want("a list", v).Suggest("add | list"))
		}
		values = v.Items
	case *py.Dict:
		keys = keysOf(v, e.SortKeys && isSortable(v.Keys))
		for _, key := range keys {
			values = append(values, v.Get(key))
		}
	default:
		e.scalar(v, c)
		return
	}
	if e.seen[v] {
		panic(py.Errorf("the same list or map occurs twice, which would need a YAML alias").Suggest("copy one with | to_json | from_json"))
	}
	e.seen[v] = true
	if c.inFlow || e.isFlow(values) {
		e.flow(py.Is[*py.Dict](v), keys, values, c)
	} else {
		e.block(keys, values, c)
	}
}

// isSortable reports whether Python can compare the keys. If not, PyYAML leaves them unsorted.
func isSortable(keys []py.Value) bool {
	return !slices.ContainsFunc(keys, func(key py.Value) bool {
		return py.Is[py.None](key) || py.Is[py.Str](py.Untag(key)) != py.Is[py.Str](py.Untag(keys[0]))
	})
}

func (e *emitter) isFlow(values []py.Value) bool {
	isCollection := func(v py.Value) bool { return py.Is[*py.List](v) || py.Is[*py.Dict](v) }
	return len(values) == 0 || e.Flow == FlowAlways || e.Flow == FlowLeaves && !slices.ContainsFunc(values, isCollection)
}

func (e *emitter) flow(isMap bool, keys, values []py.Value, c context) {
	brackets, inner := "[]", context{indent: e.deeper(c), inFlow: true}
	if isMap {
		brackets = "{}"
	}
	e.word(brackets[:1])
	e.hasSpace = true
	for i, v := range values {
		if i > 0 {
			e.put(",")
		}
		if e.column > e.Width {
			e.startLine(inner.indent)
		}
		if isMap {
			e.key(keys[i], inner)
		}
		e.node(v, inner)
	}
	e.put(brackets[1:])
}

func (e *emitter) block(keys, values []py.Value, c context) {
	inner := context{indent: e.deeper(c), isValue: keys != nil}
	if c.indent < 0 || keys == nil && c.isValue { // list items are not indented relative to their key
		inner.indent = max(c.indent, 0)
	}
	for i, v := range values {
		e.startLine(inner.indent)
		if keys != nil {
			e.key(keys[i], inner)
		} else {
			e.put("-")
			e.onlyMarks = true
		}
		e.node(v, inner)
	}
}

func (e *emitter) key(key py.Value, c context) {
	const longest = 120
	if text := py.Text(key); len(text) > longest || strings.Contains(text, "\n") {
		panic(py.Errorf("a YAML key of several lines or more than %d bytes is not supported", longest))
	}
	c.isKey = true
	e.scalar(key, c)
	e.put(":")
}

// date writes a date unquoted. In flow style, a time needs a tag and quotes because of its colons.
func (e *emitter) date(text string, c context) {
	if c.inFlow && strings.Contains(text, ":") {
		text = "! '" + text + "'"
	}
	e.word(text)
}

func (e *emitter) scalar(v py.Value, c context) {
	if py.HasTag(v, py.Date) {
		e.date(py.String(v), c)
		return
	}
	str, isString := py.Untag(v).(py.Str)
	if !isString {
		text := scalarText(v)
		if py.Is[py.Float](v) && !strings.Contains(text, ".") {
			text = strings.Replace(text, "e", ".0e", 1)
		}
		e.word(text)
		return
	}
	switch s := string(str); {
	case strings.ContainsAny(s, "\u0085\u00a0\u2028\u2029"):
		panic(py.Errorf("a no-break space or a Unicode line break in YAML is not supported"))
	case strings.ContainsFunc(s, needsEscape) || strings.Contains(s, " \n") || strings.Contains(s, "\n "):
		e.doubleQuoted([]rune(s), c)
	case isPlain(s, c.inFlow):
		e.word("")
		e.fold([]rune(s), c)
	default:
		e.word("'")
		e.fold([]rune(strings.ReplaceAll(s, "'", "''")), c)
		e.put("'")
	}
}

func needsEscape(r rune) bool {
	return r < ' ' && r != '\n' || r >= 0x7f && r < 0xa0 || r == 0xfeff || r > 0xfffd
}

// isPlain reports whether a string needs no quotes.
func isPlain(s string, inFlow bool) bool {
	switch spaced := s + " "; {
	case notString().MatchString(s), strings.Trim(s, " ") != s, strings.Contains(s, "\n"):
	case strings.HasPrefix(s, "---"), strings.HasPrefix(s, "..."), strings.ContainsAny(s[:1], "#,[]{}&*!|>'\"%@`"):
	case strings.HasPrefix(spaced, "- "), strings.HasPrefix(spaced, "? "), strings.Contains(spaced, ": "), strings.Contains(s, " #"):
	default:
		return !inFlow || !strings.ContainsAny(s, ",?[]{}:")
	}
	return false
}

// mayFold reports whether the line may be wrapped at the space s[i].
func (e *emitter) mayFold(s []rune, i int, c context) bool {
	return !c.isKey && e.column > e.Width && i > 0 && i < len(s)-1 && s[i-1] != ' '
}

// fold writes a plain or single-quoted string.
func (e *emitter) fold(s []rune, c context) {
	for i, r := range s {
		switch {
		case r == ' ' && e.mayFold(s, i, c) && s[i+1] != ' ':
			e.startLine(e.deeper(c))
		case r == '\n':
			if i == 0 || s[i-1] != '\n' {
				e.newline()
			}
			if e.newline(); i == len(s)-1 || s[i+1] != '\n' {
				e.startLine(e.deeper(c))
			}
		default:
			e.put(string(r))
		}
	}
}

func (e *emitter) doubleQuoted(s []rune, c context) {
	e.word(`"`)
	for i, r := range s {
		switch known := strings.IndexRune("\x00\a\b\t\n\v\f\r\x1b\"\\", r); {
		case known >= 0:
			e.put(`\` + `0abtnvfre"\`[known:known+1])
		case r == ' ' && e.mayFold(s, i, c):
			if e.startLine(e.deeper(c)); s[i+1] == ' ' {
				e.put(`\`)
			}
		case !needsEscape(r):
			e.put(string(r))
		case r <= 0xff:
			e.put(fmt.Sprintf(`\x%02X`, r))
		case r <= 0xffff:
			e.put(fmt.Sprintf(`\u%04X`, r))
		default:
			e.put(fmt.Sprintf(`\U%08X`, r))
		}
	}
	e.put(`"`)
}

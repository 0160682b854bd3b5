package python

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// Text formats v like Python's str().
func Text(v Value) string {
	switch v := Unmark(Defined(v)).(type) {
	case Str:
		return string(v)
	case *Undefined:
		return ""
	}
	return Repr(v)
}

// Repr formats v like Python's repr().
func Repr(v Value) string {
	switch v := Untag(v).(type) {
	case Str:
		return quote(string(v))
	case Int:
		return strconv.FormatInt(int64(v), 10)
	case Float:
		return formatFloat(float64(v))
	case Bool:
		if v {
			return "True"
		}
		return "False"
	case None:
		return "None"
	case *List:
		return reprList(v)
	case *Dict:
		pairs := make([]string, len(v.Keys))
		for i, key := range v.Keys {
			pairs[i] = Repr(key) + ": " + Repr(v.Values[i])
		}
		return "{" + strings.Join(pairs, ", ") + "}"
	case *Func:
		if Is[*Dict](v.Self) {
			panic(Errorf("%s is a method of every map", v.Name).Suggest(fmt.Sprintf("write ['%s'] for the key, or %[1]s() to call it", v.Name)))
		}
	case *Object:
		if v.IsMap {
			panic(Want("a value that can be printed", v).Suggest("take single keys of it, as with .KEY or map(attribute='KEY')"))
		}
	}
	panic(Want("a value that can be printed", v))
}

func reprList(l *List) string {
	if l.IsLazy() {
		panic(Errorf("%s cannot be printed here", l.Describe()).Suggest("add | list"))
	}
	items := make([]string, len(l.Items))
	for i, item := range l.Items {
		items[i] = Repr(item)
	}
	text := strings.Join(items, ", ")
	switch {
	case l.Kind == Plain:
		return "[" + text + "]"
	case len(items) == 1:
		return "(" + text + ",)"
	}
	return "(" + text + ")"
}

func formatFloat(f float64) string {
	switch size := math.Abs(f); {
	case math.IsNaN(f) || math.IsInf(f, 0):
		return strings.ToLower(strings.TrimPrefix(fmt.Sprint(f), "+"))
	case size >= 1e16 || size < 1e-4 && f != 0:
		return strconv.FormatFloat(f, 'e', -1, 64)
	case f == math.Trunc(f):
		return strconv.FormatFloat(f, 'f', 1, 64)
	}
	return strconv.FormatFloat(f, 'f', -1, 64)
}

func quote(s string) string {
	mark := '\''
	if strings.Contains(s, "'") && !strings.Contains(s, `"`) {
		mark = '"'
	}
	var b strings.Builder
	b.WriteRune(mark)
	for _, r := range s {
		switch i := strings.IndexRune("\n\r\t", r); {
		case r == mark || r == '\\':
			b.WriteString(`\` + string(r))
		case i >= 0:
			b.WriteString(`\` + "nrt"[i:i+1])
		case unicode.IsPrint(r):
			b.WriteRune(r)
		case r < 0x100:
			fmt.Fprintf(&b, `\x%02x`, r)
		case r < 0x10000:
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			fmt.Fprintf(&b, `\U%08x`, r)
		}
	}
	b.WriteRune(mark)
	return b.String()
}

// IsSpace reports whether a character is white space to Python.
func IsSpace(r rune) bool { return unicode.IsSpace(r) || r >= 0x1c && r <= 0x1f }

// Scalars returns all strings and numbers in v, including map keys, formatted as strings.
func Scalars(v Value) (texts []string) {
	switch v := v.(type) {
	case *List:
		for _, item := range v.Items {
			texts = append(texts, Scalars(item)...)
		}
	case *Dict:
		return append(Scalars(NewList(v.Keys...)), Scalars(NewList(v.Values...))...)
	case Str, Markup, *Tagged, Int, Float:
		return []string{Text(v)}
	}
	return texts
}

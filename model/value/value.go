// Package value defines the values of expressions (${…}). It splits texts into plain
// text and expressions, follows paths through values, and converts between values
// and texts. Maps are ordered, so that equal input gives equal output. The package
// is pure: it does not know YAML or the sources of values.
package value

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// A value is one of string, int, bool, Word, Spelled, Null, []any (a list of values) and Map.

// Map is a map in the order in which it was written. Each key occurs once.
type Map []Entry

// Entry is one key of a Map with its value.
type Entry struct {
	Key   string
	Value any

	Written *Key // nil for a key that a Jinja template sees as a string in this place
}

// Key says how the key of an Entry was written.
type Key struct {
	Word *Spelled // nil for a key that is a string to YAML 1.1 too
	Rank int      // negative for a key that << merges in: Ansible has these first, in the order of their ranks
}

// At returns the value of a key.
func (m Map) At(key string) (any, bool) {
	for i := range m {
		if m[i].Key == key {
			return m[i].Value, true
		}
	}
	return nil, false
}

// Keys returns the keys of the map.
func (m Map) Keys() []string {
	keys := make([]string, len(m))
	for i := range m {
		keys[i] = m[i].Key
	}
	return keys
}

// With returns a copy of the map with a value at a path of keys. It adds missing
// maps on the path, and does not change maps that the original shares.
func (m Map) With(path []string, v any) Map {
	m = slices.Clone(m)
	at := slices.IndexFunc(m, func(e Entry) bool { return e.Key == path[0] })
	if at < 0 {
		at = len(m)
		m = append(m, Entry{Key: path[0]})
	}
	if len(path) > 1 {
		under, _ := m[at].Value.(Map)
		v = under.With(path[1:], v)
	}
	m[at].Value = v
	return m
}

// Merge returns a copy of the map with another one merged into it: maps are merged
// key by key, all other values are replaced.
func (m Map) Merge(other Map) Map {
	return m.mergeBy(other, func(below, above any) any {
		under, isMap := below.(Map)
		if over, ok := above.(Map); ok && isMap {
			return under.Merge(over)
		}
		return above
	})
}

// mergeBy returns a copy of the map with the entries of another one. join returns the value of
// a key that both have.
func (m Map) mergeBy(other Map, join func(below, above any) any) Map {
	merged, at := slices.Clone(m), make(map[string]int, len(m))
	for i, e := range m {
		at[e.Key] = i
	}
	for _, e := range other {
		if i, ok := at[e.Key]; ok {
			merged[i].Value = join(merged[i].Value, e.Value)
		} else {
			at[e.Key] = len(merged)
			merged = append(merged, e)
		}
	}
	return merged
}

// Merge returns a value with another one merged into it: maps are merged by key, to
// any depth. The items of a list that the first one lacks are appended to it. Any
// other value is replaced.
func Merge(v, other any) any {
	switch above := other.(type) {
	case Map:
		below, ok := v.(Map)
		if !ok {
			return other
		}
		return below.mergeBy(above, Merge)
	case []any:
		below, ok := v.([]any)
		if !ok {
			return other
		}
		return appendOnce(below, above)
	}
	return other
}

// appendOnce returns a list with the items of another one that it lacks.
func appendOnce(list, more []any) []any {
	seen := make(map[string]bool, len(list))
	for _, item := range list {
		seen[JSON(item)] = true
	}
	list = slices.Clone(list)
	for _, item := range more {
		if key := JSON(item); !seen[key] {
			seen[key] = true
			list = append(list, item)
		}
	}
	return list
}

// At follows a path from a value, with names for maps and numbers for lists. It
// returns the last value that it found, and how many steps lead there: all of them
// when the path exists.
func At(v any, path []string) (found any, steps int) {
	for i, name := range path {
		var next any
		var ok bool
		switch in := v.(type) {
		case Map:
			next, ok = in.At(name)
		case []any:
			n, err := strconv.Atoi(name)
			if ok = err == nil && n >= 0 && n < len(in) && strconv.Itoa(n) == name; ok {
				next = in[n]
			}
		}
		if !ok {
			return v, i
		}
		v = next
	}
	return v, len(path)
}

// Text returns the text of a scalar, and false for null, a list or a map.
func Text(v any) (string, bool) {
	switch v := v.(type) {
	case string:
		return v, true
	case int:
		return strconv.Itoa(v), true
	case bool:
		return strconv.FormatBool(v), true
	case Word:
		return string(v), true
	case Spelled:
		return v.Text, true
	}
	return "", false
}

// Show returns a value as text for the user: the text of a scalar, or JSON. It cuts
// a long text.
func Show(v any) string {
	const limit = 1000
	text, ok := Text(v)
	if !ok {
		var b strings.Builder
		writeJSON(&b, v, limit)
		text = b.String()
	}
	if len(text) > limit {
		text = strings.ToValidUTF8(text[:limit], "") + "…"
	}
	return text
}

// JSON returns a value as JSON, with the order of its maps.
func JSON(v any) string {
	var b strings.Builder
	writeJSON(&b, v, math.MaxInt)
	return b.String()
}

// writeJSON writes a value. Only the first limit bytes of b are complete.
func writeJSON(b *strings.Builder, v any, limit int) {
	switch v := v.(type) {
	case Map:
		for i, e := range v {
			b.WriteString(choose(i == 0, "{", ","))
			b.WriteString(quote(e.Key) + ":")
			if writeJSON(b, e.Value, limit); b.Len() > limit {
				return
			}
		}
		b.WriteString(choose(len(v) == 0, "{}", "}"))
	case []any:
		for i, item := range v {
			b.WriteString(choose(i == 0, "[", ","))
			if writeJSON(b, item, limit); b.Len() > limit {
				return
			}
		}
		b.WriteString(choose(len(v) == 0, "[]", "]"))
	case map[string]any: // as conditions get it
		var m Map
		for _, key := range slices.Sorted(maps.Keys(v)) {
			m = append(m, Entry{Key: key, Value: v[key]})
		}
		writeJSON(b, m, limit)
	case string:
		b.WriteString(quote(v))
	case Word:
		b.WriteString(quote(string(v)))
	case Spelled:
		b.WriteString(quote(v.Text))
	case Null:
		b.WriteString("null")
	default:
		text, _ := Text(v) // an int or a bool
		b.WriteString(text)
	}
}

func choose(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

func quote(text string) string {
	if IsName(text) {
		return `"` + text + `"`
	}
	var b strings.Builder
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if e.Encode(text) != nil { // Encode accepts every text
		return strconv.Quote(text)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// EachScalar calls yield for every scalar in a value, also for a scalar itself.
func EachScalar(v any, yield func(any)) {
	switch v := v.(type) {
	case Map:
		for _, e := range v {
			EachScalar(e.Value, yield)
		}
	case []any:
		for _, item := range v {
			EachScalar(item, yield)
		}
	default:
		yield(v)
	}
}

// Weigh returns the cost of copying a value, counted in items of a list.
func Weigh(v any) int {
	const key = 2 // it is hashed
	n := 1
	switch v := v.(type) {
	case Map:
		for _, e := range v {
			n += key + Weigh(e.Value)
		}
	case []any:
		for _, item := range v {
			n += Weigh(item)
		}
	}
	return n
}

// ToNative returns a value with Go's own maps and lists.
func ToNative(v any) any { return toNative(v, func(any) bool { return false }) }

// toNative makes a string of each Word and Spelled for which keep is false.
func toNative(v any, keep func(word any) bool) any {
	switch v := v.(type) {
	case Null:
		return nil
	case Word, Spelled:
		if text, _ := Text(v); !keep(v) {
			return text
		}
	case Map:
		native := make(map[string]any, len(v))
		for _, e := range v {
			native[e.Key] = toNative(e.Value, keep)
		}
		return native
	case []any:
		native := make([]any, len(v))
		for i, item := range v {
			native[i] = toNative(item, keep)
		}
		return native
	}
	return v
}

// FromNative returns a value with Go's own maps and lists as one with Map. Maps get
// the order of their keys. Other types become their text.
func FromNative(native any) any {
	switch n := native.(type) {
	case map[string]any:
		m := make(Map, 0, len(n))
		for _, key := range slices.Sorted(maps.Keys(n)) {
			m = append(m, Entry{Key: key, Value: FromNative(n[key])})
		}
		return m
	case []any:
		list := make([]any, len(n))
		for i, item := range n {
			list[i] = FromNative(item)
		}
		return list
	case string, int, bool, Word, Spelled, Null, Map:
		return n
	case nil:
		return ""
	}
	return fmt.Sprint(native)
}

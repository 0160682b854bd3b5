package templates

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// converter converts manifest values to Jinja values.
type converter struct {
	sink     *entry.Sink       // may be nil
	onBraces func(text string) // called for each string that contains "{"; may be nil
}

// rendered wraps a value that already is a Jinja value.
type rendered struct{ py.Value }

func (c converter) convert(v any) py.Value {
	switch v := v.(type) {
	case value.Map:
		return c.convertMap(v)
	case []any:
		items := make([]py.Value, len(v))
		for i, item := range v {
			items[i] = c.convert(item)
		}
		return py.NewList(items...)
	case int:
		return py.Int(v)
	case bool:
		return py.Bool(v)
	case value.Word:
		return py.Bool(v.Bool())
	case value.Spelled:
		return c.convertSpelled(v)
	case rendered:
		return v.Value
	case nil, value.Null:
		return py.None{}
	}
	text, _ := value.Text(v)
	if c.onBraces != nil && strings.Contains(text, "{") {
		c.onBraces(text)
	}
	return py.Str(text)
}

func (c converter) convertMap(m value.Map) py.Value {
	if slices.ContainsFunc(m, func(e value.Entry) bool { return rankOf(e) != 0 }) {
		m = slices.SortedStableFunc(slices.Values(m), func(a, b value.Entry) int { return rankOf(a) - rankOf(b) })
	}
	d := &py.Dict{}
	for _, e := range m {
		var key py.Value = py.Str(e.Key)
		if e.Written != nil && e.Written.Word != nil {
			key = c.convertSpelled(*e.Written.Word)
		}
		d.Set(key, c.convert(e.Value))
	}
	return d
}

func rankOf(e value.Entry) int {
	if e.Written == nil {
		return 0
	}
	return e.Written.Rank
}

func (c converter) convertSpelled(s value.Spelled) py.Value {
	if s.How == value.Unsafe {
		return py.Str(s.Text)
	}
	return c.readWord(s)
}

// readWord converts an unquoted YAML scalar by Ansible's rules. Outside of Ansible files, a number that would print
// differently, such as 0644 or 1.10, remains a string and gets a warning.
func (c converter) readWord(s value.Spelled) py.Value {
	v, isOurs := formats.ReadWord(s.Text), s.How == value.Unquoted
	if v == nil {
		v = formats.ReadDate(s.Text)
	}
	if v == nil && !isOurs {
		v = formats.ReadNumber(s.Text)
	}
	switch {
	case v != nil && (!isOurs || py.Is[py.None](v) || strings.EqualFold(py.Text(v), s.Text)):
		return v
	case py.Is[py.Bool](v): // the string "no" would be true in Jinja
		meaning := strings.ToLower(py.Text(v))
		c.report(s.Pos, true, s.Text+" is "+meaning+" in a Jinja template, as in Ansible", "write "+meaning+", or quote it")
		return v
	case py.HasTag(v, py.Date):
		c.report(s.Pos, true, s.Text+" is a time in a Jinja template, and prints in another form, as in Ansible", "quote it to keep its form")
		return v
	}
	// The message omits the parsed number, which would escape redaction if the value is a secret.
	c.report(s.Pos, false, s.Text+" is a string in a Jinja template, but Ansible reads it as a number", "quote it, or write the number in its usual form")
	return py.Str(s.Text)
}

// IsTypedWord reports whether Ansible reads a word without quotes as anything but a string.
func IsTypedWord(text string) bool { return !py.Is[py.Str](formats.ReadWord(text)) }

func (c converter) report(pos model.Pos, isNote bool, message, suggestion string) {
	if p := (entry.Subject{}).Problem(pos, message, suggestion); c.sink != nil {
		p.Note = isNote
		c.sink.Warn(p)
	}
}

// toValue converts a Jinja value to a manifest value. The conversion is lossless, except that a tuple becomes a list.
func toValue(v py.Value) any {
	switch v := v.(type) {
	case *py.List:
		list := make([]any, len(v.Items))
		for i, item := range v.Items {
			list[i] = toValue(item)
		}
		return list
	case *py.Dict:
		m := make(value.Map, len(v.Keys))
		for i, key := range v.Keys {
			if m[i] = (value.Entry{Key: py.Text(key), Value: toValue(v.Values[i])}); !py.Is[py.Str](py.Unmark(key)) {
				m[i].Written = &value.Key{Word: &value.Spelled{Text: m[i].Key, How: value.Ansible}}
			}
		}
		return m
	case py.Int:
		return int(v)
	case py.Bool:
		return bool(v)
	case py.None, py.Omit, *py.Undefined: // Omit and Undefined are meaningful only in templates
		return value.Null{}
	}
	switch text := py.Text(v); {
	case py.Is[py.Float](v) || py.HasTag(v, py.Date):
		return value.Spelled{Text: text, How: value.Ansible}
	case strings.Contains(text, "{"):
		return value.Spelled{Text: text, How: value.Unsafe}
	default:
		return text
	}
}

// WriteJSON formats a manifest value like Python's json.dumps.
func WriteJSON(v any) string {
	return formats.JSON{Comma: ", ", Colon: ": ", ASCII: true}.Write(converter{}.convert(v))
}

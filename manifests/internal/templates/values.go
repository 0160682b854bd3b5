package templates

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Spellings knows which strings of a manifest are written without quotes. Words such as
// 0.5 and no are strings to a manifest, but a number and a boolean to Ansible. It serves
// the values whose place is lost, such as the items of a loop; Origin serves the others.
type Spellings struct {
	words map[word]spelling
}

type word struct {
	text  string
	isKey bool
}

type spelling struct {
	plain  model.Pos // the first place without quotes
	quoted bool
}

// NoteScalar records how a key or a scalar value is written.
func (s *Spellings) NoteScalar(file *parse.File, n *yaml.Node, isKey bool) {
	s.note(n, isKey, file.Pos)
}

func (s *Spellings) note(n *yaml.Node, isKey bool, pos func(*yaml.Node) model.Pos) {
	if !mayBeTyped(n.Value) {
		return
	}
	if _, isString := value.ParseWord(n.Value).(string); !isString && !isKey {
		return // without quotes it is no string to the manifest either
	}
	how := s.words[word{n.Value, isKey}]
	if n.Style != 0 {
		how.quoted = true
	} else if how.plain == (model.Pos{}) {
		how.plain = pos(n)
	}
	s.words = entry.Put(s.words, word{n.Value, isKey}, how)
}

// mayBeTyped is a quick test, because manifests without a template pay for it too.
func mayBeTyped(text string) bool {
	const longest = 24
	if text == "" || len(text) > longest {
		return false
	}
	if text[0] <= '9' {
		return strings.Contains("0123456789+-.", text[:1])
	}
	return len(text) <= len("false") && strings.Contains(" yes no on off true false ", " "+strings.ToLower(text)+" ")
}

// Note records how the scalars in a node are written. pos returns the place of one.
func (s *Spellings) Note(n *yaml.Node, pos func(*yaml.Node) model.Pos) {
	switch n = parse.Target(n); n.Kind {
	case yaml.MappingNode:
		for key, under := range parse.Pairs(n) {
			s.note(key, true, pos)
			s.Note(under, pos)
		}
	case yaml.SequenceNode:
		for _, child := range n.Content {
			s.Note(child, pos)
		}
	default:
		s.note(n, false, pos)
	}
}

// converter turns values of a manifest into those of a template.
type converter struct {
	spellings *Spellings // nil takes every string as it is
	sink      *entry.Sink
}

func (c converter) convert(v any) py.Value {
	switch v := v.(type) {
	case value.Map:
		d := &py.Dict{}
		for _, e := range v {
			d.Set(c.convertString(word{e.Key, true}), c.convert(e.Value))
		}
		return d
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
	case spelled:
		if v.isPlain && mayBeTyped(v.text) {
			return c.readWord(v.text, v.pos)
		}
		return py.Str(v.text)
	case nil, value.Null:
		return py.None{}
	}
	text, _ := value.Text(v)
	return c.convertString(word{text, false})
}

func (c converter) convertString(w word) py.Value {
	if c.spellings == nil || c.spellings.words[w].plain == (model.Pos{}) {
		return py.Str(w.text)
	}
	how := c.spellings.words[w]
	if v := formats.ReadWord(w.text); how.quoted && v != nil && !py.Is[py.Str](v) {
		c.warn(how.plain, w.text+" is written both with and without quotes, so it is a string in a Jinja template", "quote it here too, and convert it with | float, | int or | bool")
		return py.Str(w.text)
	}
	return c.readWord(w.text, how.plain)
}

// readWord returns the value of a word without quotes. A number that Ansible would print in
// another form, such as 0644 or 1.10, stays a string and gets a warning.
func (c converter) readWord(text string, pos model.Pos) py.Value {
	v := formats.ReadWord(text)
	switch {
	case v == nil && strings.Count(text, "-") > 1: // a date prints as it is written
		return py.Str(text)
	case v != nil && (py.Is[py.None](v) || strings.EqualFold(py.Text(v), text)):
		return v
	case py.Is[py.Bool](v): // as a string, no would count as true
		meaning := strings.ToLower(py.Text(v))
		c.sink.Note(entry.Subject{}.Problem(pos, text+" is "+meaning+" in a Jinja template, as in Ansible", "write "+meaning+", or quote it"))
		return v
	}
	// The number is not shown, because it is another form of what may be a secret.
	c.warn(pos, text+" is a string in a Jinja template, but Ansible reads it as a number", "quote it, or write the number in its usual form")
	return py.Str(text)
}

func (c converter) warn(pos model.Pos, message, suggestion string) {
	c.sink.Warn(entry.Subject{}.Problem(pos, message, suggestion))
}

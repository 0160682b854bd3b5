package templates

import (
	"fmt"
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
// 0.5 and no are strings to a manifest, but a number and a boolean to Ansible.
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
		how.plain = file.Pos(n)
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

// Note records how the scalars in a node are written.
func (s *Spellings) Note(file *parse.File, n *yaml.Node) {
	switch n = parse.Target(n); n.Kind {
	case yaml.MappingNode:
		for key, under := range parse.Pairs(n) {
			s.NoteScalar(file, key, true)
			s.Note(file, under)
		}
	case yaml.SequenceNode:
		for _, child := range n.Content {
			s.Note(file, child)
		}
	default:
		s.NoteScalar(file, n, false)
	}
}

// Null is the value of a variable whose default is written as null.
type Null struct{}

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
	case nil, Null:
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
	v := c.readWord(w.text, how.plain)
	if how.quoted && !py.Is[py.Str](v) {
		c.warn(how.plain, w.text+" is written both with and without quotes, so it is a string in a Jinja template", "quote it here too, and convert it with | float or | int")
		return py.Str(w.text)
	}
	return v
}

// readWord returns the value of a word without quotes. A word that Ansible would print in
// another form, such as no, 0644 or 1.10, stays a string and gets a warning.
func (c converter) readWord(text string, pos model.Pos) py.Value {
	v := formats.ReadWord(text)
	meaning, suggestion := "a number", "quote it, or write the number in its usual form"
	switch {
	case v == nil && strings.Count(text, "-") > 1: // a date prints as it is written
		return py.Str(text)
	case v == nil:
	case py.Is[py.None](v) || strings.EqualFold(py.Text(v), text):
		return v
	default:
		meaning = strings.ToLower(py.Text(v))
		suggestion = "quote it, or write " + meaning
	}
	c.warn(pos, fmt.Sprintf("%s is a string in a Jinja template, but Ansible reads it as %s", text, meaning), suggestion)
	return py.Str(text)
}

func (c converter) warn(pos model.Pos, message, suggestion string) {
	c.sink.Warn(entry.Subject{}.Problem(pos, message, suggestion))
}

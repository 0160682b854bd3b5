package templates

import (
	"github.com/settle-cm/settle/manifests/entry"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Words records which scalars the manifest writes with and without quotes, for compatibility with edition 1. There, a
// computed "no", "off" or "0.5" is false or a number in a template if the manifest has that word only unquoted, and a
// string otherwise. Manifests rely on both: {% if tls %} on the first, {% if x %}Login {{ x }}{% endif %} on the second.
type Words struct {
	unquoted map[string]model.Pos // first position of each unquoted word
	quoted   map[string]bool
}

// Add records the quoted and unquoted scalars in v, and returns v.
func (w *Words) Add(v any) any {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			w.Add(item)
		}
	case value.Map:
		for _, e := range v {
			w.Add(e.Value)
		}
	case string:
		if value.MayBeTyped(v) {
			w.quoted = entry.Put(w.quoted, v, true)
		}
	case value.Spelled:
		if _, known := w.unquoted[v.Text]; !known && v.How == value.Unquoted {
			w.unquoted = entry.Put(w.unquoted, v.Text, v.Pos)
		}
	}
	return v
}

// convertComputed converts a "no", "off" or decimal number that an expression produced. See Words for the rule.
func (c converter) convertComputed(s value.Spelled) py.Value {
	at, isUnquoted := c.words.unquoted[s.Text]
	if !isUnquoted || c.words.quoted[s.Text] {
		return py.Str(s.Text)
	}
	if _, isSwitch := value.ParseSwitch(s.Text); !isSwitch {
		return c.readWord(value.Spelled{Text: s.Text, Pos: at})
	}
	return &py.Tagged{Str: py.Str(s.Text), Tag: py.Off, OnTest: func() {
		c.report(s.Pos, true, "a template tests the string "+s.Text+" that is computed here: it is true in edition 2, but false in edition 1, because the word has no quotes at "+at.String(),
			"compute true or false, or test it with | bool")
	}}
}

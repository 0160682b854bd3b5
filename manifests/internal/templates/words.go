package templates

import (
	"github.com/settle-cm/settle/manifests/entry"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// OffWords keeps the truth that a computed no or off has in a template of edition 1. The word is false
// if the manifest's values have it without quotes and never in quotes, and else true like any string.
// Manifests rely on both results: {% if tls %} on the first, {% if x %}Login {{ x }}{% endif %} on the second.
type OffWords struct {
	unquoted map[string]model.Pos // the first place of each word
	quoted   map[string]bool
}

// Add records the words in a value as it was written, and returns the value.
func (o *OffWords) Add(v any) any {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			o.Add(item)
		}
	case value.Map:
		for _, e := range v {
			o.Add(e.Value)
		}
	case string:
		if isOff(v) {
			o.quoted = entry.Put(o.quoted, v, true)
		}
	case value.Spelled:
		if _, known := o.unquoted[v.Text]; !known && v.How == value.Unquoted && isOff(v.Text) {
			o.unquoted = entry.Put(o.unquoted, v.Text, v.Pos)
		}
	}
	return v
}

func isOff(text string) bool {
	truth, ok := value.ParseSwitch(text)
	return ok && !truth
}

// convertComputed returns the value of a no or an off that an expression has made.
func (c converter) convertComputed(s value.Spelled) py.Value {
	at, isUnquoted := c.off.unquoted[s.Text]
	if !isUnquoted || c.off.quoted[s.Text] {
		return py.Str(s.Text)
	}
	return &py.Tagged{Str: py.Str(s.Text), Tag: py.Off, OnTest: func() {
		c.report(s.Pos, true, "a template tests the string "+s.Text+" that is computed here: it is true in edition 2, but false in edition 1, because the word has no quotes at "+at.String(),
			"compute true or false, or test it with | bool")
	}}
}

package decode

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
)

// enforce applies the type's property table: it fills in preset defaults, reports missing required properties, and
// registers secrets.
func (d *decoder) enforce(frame eval.Frame, v *schema.Vocabulary, body *model.Body, r *resource) {
	for _, p := range v.Enforced() {
		given, ok := body.Values[p.Name]
		switch {
		case ok && p.Secret:
			addSecret(body, given)
		case ok || r.wrong[p.Name]:
		case p.Preset:
			n, isList := parse.ParseList(p.Default)
			if !isList {
				n = &yaml.Node{Kind: yaml.ScalarNode, Value: p.Default}
			}
			given, _ = shape.Reader{File: frame.File, Subject: frame.In(p.Name).Subject, Sink: d.sink}.Read(p, n)
			given.Pos, given.Default = body.Pos, true
			body.Values[p.Name] = given
		case p.Required && !r.wrong[""]:
			d.sink.Refuse(frame.In("").Problem(body.Pos, "the property "+p.Name+" is required", "add "+p.Name+": "+p.Example))
			r.wrong = entry.Put(r.wrong, p.Name, true)
		}
	}
}

// addSecret registers the strings in v for redaction. Very short strings, such as * for no password, cannot be redacted.
func addSecret(body *model.Body, v model.Value) {
	const shortest = 4
	if len(strings.TrimSpace(v.Text)) >= shortest {
		body.Secrets = append(body.Secrets, v.Text)
	}
	for _, item := range v.Items {
		addSecret(body, item)
	}
	for _, pair := range v.Pairs {
		addSecret(body, pair.Value)
	}
}

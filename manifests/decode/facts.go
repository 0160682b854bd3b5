package decode

import (
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ownfacts"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
)

// decodeFacts decodes a file's facts as resources, so that their commands, references and cycles get the same validation.
// The loader later removes them from the resources.
func (d *decoder) decodeFacts(f file) {
	declared := parse.Lookup(f.Root, "facts")
	if declared == nil || d.namesOnly || f.scope.IsClosed() && f.off != "" {
		return
	}
	v := schema.NewFactVocabulary(d.decodeFact)
	f.off, f.waits = "", nil // other files may use the facts of a disabled include
	for key, under := range parse.Pairs(declared) {
		switch {
		case !d.env.DeclaresFact(f.scope, key), f.scope == nil && d.facts[key]:
		case f.isAbsent:
			d.addUnread(model.Ref{Type: model.FactType, Name: f.scope.Namespace() + key.Value})
		case under.Kind != yaml.MappingNode:
			d.refuse(entry.Subject{Property: "facts"}, f.Pos(under), nil, "want command or file under "+parse.Quote(key.Value)+", got "+parse.Describe(under),
				"write "+key.Value+": {command: …} or "+key.Value+": {file: …}")
		default:
			d.facts = entry.Put(d.facts, key, true)
			d.checkShare(f, key, under)
			d.env.NoteFact(f.scope, key.Value)
			d.env.OfferFact(f.scope, key.Value)
			d.decodeNamed(f, addNamespace(f, outline.Item{Kind: outline.Resource, Type: v, Name: key, Properties: under}), nil, nil)
		}
	}
}

// checkShare rejects `share` on a secret fact, and a `share` that is not a literal boolean and so could differ between
// hosts.
func (d *decoder) checkShare(f file, key, properties *yaml.Node) {
	share := parse.Lookup(properties, "share")
	subject := entry.Subject{ID: model.Ref{Type: model.FactType, Name: key.Value}.String(), Property: "share"}
	switch {
	case share == nil || strings.EqualFold(share.Value, "false"):
	case !strings.EqualFold(share.Value, "true"):
		d.refuse(subject, f.Pos(share), nil, "all hosts have to agree on whether a fact is shared", "write true or false, without an expression")
	case ownfacts.IsSecret(properties):
		d.refuse(subject, f.Pos(share), nil, "a secret or generated fact cannot be shared, because its value would be committed in clear text",
			"give hosts a common secret in an encrypted file of values")
	}
}

// checkSourceOfFact requires exactly one of `command` and `file`, and rejects properties that do not apply to it.
func checkSourceOfFact(b *model.Body) {
	switch {
	case b.Has("command") && b.Has("file"):
		b.Refuse("file", "a fact has command or file, not both", "drop one of them")
	case !b.Has("command") && !b.Has("file"):
		b.Refuse("", "a fact needs command or file", "")
	}
	for _, rule := range [][2]string{{"user timeout provider shell cwd environment returns prune", "command"}, {"generate", "file"}, {"owner group mode", "generate"}} {
		if b.Has(rule[1]) {
			continue
		}
		for property := range strings.FieldsSeq(rule[0]) {
			if b.Has(property) && (b.Has("command") || b.Has("file")) {
				b.Refuse(property, property+" is for a fact with "+rule[1], "drop it")
			}
		}
	}
}

// decodeFact validates the combination of a fact's properties, and passes the fact to Options.DecodeFact.
func (d *decoder) decodeFact(b *model.Body) model.Spec {
	checkSourceOfFact(b)
	if source := map[string]string{"result": "file", "stat": "command"}[b.Text("format")]; source != "" && b.Has(source) {
		b.Refuse("format", b.Text("format")+" is not for a fact with "+source, "choose another format")
	}
	if b.Has("generate") {
		for _, property := range []string{"default", "format", "secret"} {
			if b.Has(property) && b.Text(property) != "text" && !b.Bool(property) {
				b.Refuse(property, "a generated value is a secret string that is never missing", "drop "+property)
			}
		}
		if b.Has("late") {
			b.Refuse("late", "late is not for a fact with generate", "drop it")
		}
		b.Values["keep"] = model.Value{Pos: b.Pos, Text: "true", Bool: true}
	}
	return d.decodeReader(b)
}

func (d *decoder) decodeReader(b *model.Body) model.Spec {
	if d.DecodeFact == nil {
		return &model.Waiting{}
	}
	return d.DecodeFact(b)
}

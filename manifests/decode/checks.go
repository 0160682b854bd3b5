package decode

import (
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/manifests/internal/digests"
	"github.com/settle-cm/settle/manifests/outline"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/schema"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

const maxPasses = 100

// ReadChecks appends an instance's health checks and alerts to Entries.Checks, and returns the appended subslice.
func (s Stages) ReadChecks(section Section, instance string) []entry.Check {
	first := len(s.d.out.Checks)
	s.d.decodeChecks(s.d.newFile(section), instance+"/")
	return s.d.out.Checks[first:]
}

// decodeChecks decodes a file's health checks and alerts, and prepends prefix to their names.
func (d *decoder) decodeChecks(f file, prefix string) {
	for _, k := range schema.QuestionKeys {
		d.decodeQuestions(f, k, prefix)
	}
}

func (d *decoder) decodeQuestions(f file, k schema.QuestionKey, prefix string) {
	declared := parse.Lookup(f.Root, k.Name)
	if declared == nil || parse.IsNull(declared) || d.namesOnly || f.isAbsent || f.base.CCM {
		return
	}
	if declared.Kind != yaml.MappingNode {
		f.Refuse(d.sink, declared, "want a map of names under "+k.Name+", got "+parse.Describe(declared), "write each on a line of its own: NAME: COMMAND, or NAME: URL")
		return
	}
	v := k.NewVocabulary(func(b *model.Body) model.Spec { return d.decodeQuestion(b, k) })
	for key, under := range parse.Pairs(declared) {
		frame := eval.Frame{File: f.File, Dir: f.base.Dir, Scope: f.scope, Item: f.scope.ItemIn(f.File), MayBeOff: f.off != ""}
		name, found, ok := d.env.ReadName(frame.In(k.Name), key, false)
		if f.off == "" {
			d.env.WantFacts(found.ListUnreadFacts())
		}
		if f.off == "" && k.Prefix == model.CheckPrefix { // without its name, the check is dropped with its `covers`
			d.env.MissingVariables().NeedAlways(found.ListUnreadFacts()...)
		}
		if !ok || !d.sink.Spend(f.Pos(key), budget.Resources, 1) {
			continue
		}
		isBare := under.Kind != yaml.MappingNode
		if isBare {
			command := &yaml.Node{Kind: yaml.ScalarNode, Value: "command", Line: key.Line, Column: key.Column}
			under = &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{command, under}}
		}
		body := d.resetBody(model.Ref{Type: v.Name, Name: name.Text}, name.Pos, f.base)
		frame.Ref, frame.MayBeOff, frame.ID = &body.Ref, false, k.Prefix+prefix+name.Text
		r := resource{found: found, off: f.off, deciding: f.waits}
		d.decodeCheck(frame, outline.Item{Type: v, Properties: under}, &r, isBare)
	}
}

// decodeCheck decodes the health check in d.body like a resource, and adds it unless it is disabled. isBare is true for the
// short form, which is just a command or a URL.
func (d *decoder) decodeCheck(frame eval.Frame, item outline.Item, r *resource, isBare bool) {
	body, since, unread := &d.body, d.sink.Mark(), d.env.MarkReads()
	d.readProperties(frame, item, nil, body, r)
	d.env.DropUnset(body.Values)
	if url, ok := takeForURL(body.Values["command"]); ok && isBare {
		delete(body.Values, "command")
		body.Values["url"] = url
	}
	if r.off != "" {
		delete(body.Values, "when")
	}
	if !d.admit(item.Type, body, r.found.Uses) {
		return
	}
	d.decide(frame, body, r, unread)
	d.noteProgress(frame, item.Properties, body, r)
	d.noteResult(frame, r)
	spec := d.runType(frame, item.Type, body, r)
	d.addSecrets(item.Type, body)
	d.sink.EditSince(since, func(p *model.Problem) {
		if p.ID == body.Ref.String() {
			p.ID = frame.ID
		}
	})
	if body.Bool("sensitive") || r.wrong["sensitive"] {
		d.redactSince(item.Type, since)
	}
	if r.off != "" && len(r.deciding) == 0 {
		return
	}
	c := newCheck(frame.ID, body)
	c.Unevaluated = d.digestUnevaluated(frame, item.Properties, nil)
	if awaited := slices.Concat(r.deciding, r.found.ListUnreadFacts()); len(awaited) > 0 {
		d.env.WantFacts(awaited)
		d.env.MissingVariables().AddCheck(c.ID, awaited)
	} else {
		c.Spec, _ = spec.(model.FactReader)
		c.Sum = sumCheck(digests.Spell(item.Properties), &c.Check)
	}
	if d.KeepBodies {
		c.Body = new(keepBody(body))
	}
	c.IsUndecided = len(r.deciding) > 0
	d.addCheck(c)
}

func newCheck(id string, body *model.Body) entry.Check {
	c := entry.Check{
		References: slices.Clone(body.Each("covers")), HasCovers: body.Has("covers"), For: body.Duration("for"),
		ID: id, Pos: body.Pos, Tries: max(1, body.Values["tries"].Int), TrySleep: trySleep(body),
		Patience: model.DefaultPatience, Undoes: body.Bool("undo") || !body.Has("undo"),
		Passes:      max(1, body.Values["passes"].Int),
		HasPatience: body.Has("patience"), ListScripts: body.Hooks.ListScripts,
	}
	c.IsForApply = body.Bool("apply")
	if c.HasPatience {
		c.Patience = body.Duration("patience")
	}
	if !c.IsAlert() && len(c.References) == 1 && c.References[0].Text == "all" {
		c.References, c.HasCovers, c.CoversAll = nil, false, true
	}
	return c
}

// addCheck adds a health check. A duplicate name is allowed while an unread fact determines whether one of the two checks
// exists.
func (d *decoder) addCheck(c entry.Check) {
	at, isTaken := d.checks[c.ID]
	subject := entry.Subject{ID: c.ID}
	switch {
	case strings.HasPrefix(c.ID, model.CheckPrefix+"settle/"):
		d.refuse(subject, c.Pos, nil, "names that begin with settle/ are for the checks of settle itself", "give it another name")
	case !isTaken:
		d.checks = entry.Put(d.checks, c.ID, len(d.out.Checks))
		d.out.Checks = append(d.out.Checks, c)
	case c.IsUndecided:
	case d.out.Checks[at].IsUndecided:
		d.out.Checks[at] = c
	case d.out.Checks[at].Pos == c.Pos:
		d.refuse(subject, c.Pos, nil, "its file is included more than once", "put a value of the include into the name, such as ${var.NAME}")
	default:
		d.refuse(subject, c.Pos, nil, "already defined at "+entry.Line(d.out.Checks[at].Pos), "give one of them another name")
	}
}

// takeForURL fills in a command's placeholders, and returns the result and whether it is an HTTP or HTTPS URL.
func takeForURL(command model.Value) (model.Value, bool) {
	text := model.Fill(command.Text, command.Placeholders.Each(), func(p model.Placeholder) string { return p.Text })
	return model.Value{Pos: command.Pos, Text: strings.TrimSpace(text), Quoted: true}, webURL().MatchString(text)
}

var webURL = model.Pattern(`^(?i)https?://`)

// decodeQuestion validates the combination of properties of a health check or alert, and passes it to Options.DecodeFact.
func (d *decoder) decodeQuestion(b *model.Body, k schema.QuestionKey) model.Spec {
	if b.Values["passes"].Int > maxPasses {
		b.Refuse("passes", fmt.Sprintf("%s is asked at most %d times in a row", k.Noun, maxPasses), "write a smaller number")
	}
	switch {
	case b.Has("command") && b.Has("url"):
		b.Refuse("url", k.Noun+" has command or url, not both", "drop one of them, or write two "+k.Name)
	case b.Has("command"):
		refuseProperties(b, schema.PropertiesOfURLChecks, k.Noun+" with url")
	case b.Has("url"):
		refuseProperties(b, schema.PropertiesOfCommandChecks, k.Noun+" with command")
	default:
		b.Refuse("", k.Noun+" needs a command or a url", "write url:, or command: with one that exits 0 when all is well")
	}
	if _, isURL := takeForURL(b.Values["command"]); isURL {
		b.Refuse("command", "a URL is no program, so the check always fails", "write url: in place of command:")
	}
	return d.decodeReader(b)
}

// refuseProperties rejects each of the given properties, which are valid only for another kind of health check.
func refuseProperties(b *model.Body, properties []string, kind string) {
	for _, property := range properties {
		if b.Has(property) {
			b.Refuse(property, property+" is for "+kind, "drop it")
		}
	}
}

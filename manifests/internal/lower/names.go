package lower

import (
	"path"
	"strings"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
)

// The resource of an instance is named after its object where one property names that: file#/etc/x,
// service#nginx. Its id is then the same however many instances declare it, and so are the
// refreshes that are owed to it. Any other name is private: exec#site#blog/reload.

// name gives a part of the instance its name in the manifest: public, or a private one when that is "".
// It reports whether the name is private.
func (in *instance) name(c *decode.Declaration, public string) (isPrivate bool) {
	local := c.Ref
	if c.Name = public; public == "" {
		c.Name = in.id + "/" + local.Name
		keepNamed(c, local.Name)
	}
	id := c.Ref.String()
	in.local[local] = id
	if alias := c.Get("alias"); alias != nil {
		if in.local[model.Ref{Type: c.Type, Name: alias.Text}] = id; c.Name != local.Name {
			alias.Text = in.id + "/" + alias.Text
		}
	} else if former := in.Get("alias"); former != nil && public == "" { // a renamed instance keeps its owed refreshes
		c.Set("alias", model.Value{Pos: former.Pos, Text: in.Type + "#" + former.Text + "/" + local.Name, Quoted: true})
	}
	return public == ""
}

// keepNamed sets the property that the former name of a resource has stood for.
func keepNamed(c *decode.Declaration, name string) {
	if p := c.Vocabulary.For(model.ForName); p != nil && c.Get(p.Name) == nil && !c.IsWrong(p.Name) && (!p.Path || path.IsAbs(name)) {
		c.Set(p.Name, model.Value{Pos: c.Pos, Text: name, Quoted: true})
	}
}

// nameObject returns the name of the object of a resource, "" unless a single value names it.
func nameObject(c *decode.Declaration) string {
	p := c.Vocabulary.For(model.ForName)
	if len(c.Vocabulary.Identity) != 1 || p == nil {
		return ""
	}
	if c.IsWrong(p.Name) {
		name := c.WaitingObject()
		if name == "" || strings.HasPrefix(name, "${") { // the value may be an absolute path
			return name
		}
		return normalize(c, p, name)
	}
	switch v := c.Get(p.Name); {
	case v == nil:
		return c.Name
	case v.Shape != model.Scalar:
		return ""
	default:
		return normalize(c, p, v.Text)
	}
}

// normalize returns the value of a property in the spelling by which declarations are compared.
func normalize(c *decode.Declaration, p *model.Property, text string) string {
	switch {
	case !p.Path || strings.Contains(text, "://"):
		return strings.TrimSuffix(text, p.Suffix)
	case path.IsAbs(text):
		return path.Clean(text)
	}
	return path.Join(c.Base.Dir, text)
}

// localize replaces the references of a part that name other parts of the instance by their ids.
func (in *instance) localize(c *decode.Declaration) {
	for i := range c.Values {
		refs := &c.Values[i]
		if p := c.Vocabulary.ByName[refs.Name]; p == nil || p.Kind != model.Refs { // a fact has no property alias
			continue
		}
		var items []model.Value
		for _, ref := range refs.Each() {
			isPattern := strings.Contains(ref.Text, "*")
			for _, ref.Text = range in.find(ref.Text) {
				if !isPattern || ref.Text != c.Ref.String() {
					items = append(items, ref)
				}
			}
		}
		refs.Shape, refs.Items = model.List, items
	}
}

// find returns the ids that a reference inside the instance stands for. One that names no part is the manifest's.
func (in *instance) find(text string) (ids []string) {
	ref, _ := model.ParseRef(text)
	if id, ok := in.local[ref]; ok {
		return []string{id}
	}
	if in.declared[ref] {
		return in.findItems(ref)
	}
	for i := 0; strings.Contains(text, "*") && i < len(in.parts); i++ {
		if c := in.parts[i].declaration(); patterns.Matches(ref, *c.Frame.Ref) {
			ids = append(ids, c.Ref.String())
		}
	}
	if ids == nil {
		return []string{text}
	}
	return ids
}

// describePlace says where a value of a declaration stands, and for which instances and includes.
func (l *lowering) describePlace(pos model.Pos, c *decode.Declaration, in *instance) string {
	text := entry.Line(pos)
	for ; in != nil; c, in = in.Declaration, in.in {
		text += " for " + in.id + " at " + entry.Line(in.Pos)
	}
	var lines []string
	for _, at := range l.includes[origin{c.Frame.File, c.Frame.Scope}] {
		lines = append(lines, entry.Line(at))
	}
	if lines == nil {
		return text
	}
	return text + " (included from " + strings.Join(lines, ", from ") + ")"
}

// haveOneOrigin reports whether two declarations stand in one file, with the same values. To
// declare something twice there is a mistake, except among tasks.
func haveOneOrigin(a, b *decode.Declaration) bool {
	return a.Frame.File == b.Frame.File && a.Frame.Scope == b.Frame.Scope && !a.Frame.File.IsJinja
}

// variableName matches a variable in an expression or a condition.
var variableName = model.Pattern(`\bvar\??\.(\w+)`)

// findGiven returns the first variable in a text that the caller of the instance has given.
func (in *instance) findGiven(text string) (given, bool) {
	for _, m := range variableName().FindAllStringSubmatch(text, -1) {
		if g, ok := in.given[m[1]]; ok {
			return g, true
		}
	}
	return given{}, false
}

// blame leads the problems since a mark to the caller of an instance, which may be nil. A
// problem of a given value moves to that value. Any other in the type's files names the instance.
func (l *lowering) blame(since entry.Mark, in *instance) {
	if in == nil {
		return
	}
	l.sink.EditSince(since, func(p *model.Problem) {
		if !strings.HasPrefix(p.File, path.Dir(in.folder.File.Path)+"/") {
			return
		}
		g, isGiven := in.findGiven(p.Message)
		if !isGiven || p.Values == "" {
			p.Message += " (in " + in.id + " at " + entry.Line(in.Pos) + ")"
			return
		}
		p.Message += " (" + strings.TrimPrefix(p.ID+": "+p.Property, ": ") + " at " + entry.Line(p.Pos) + ")"
		for isGiven {
			p.Pos, p.ID, p.Property = g.pos(), g.by.id, g.Name
			if isGiven = g.by.in != nil; isGiven {
				g, isGiven = g.by.in.findGiven(g.Node.Value)
			}
		}
	})
}

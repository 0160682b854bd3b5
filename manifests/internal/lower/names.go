package lower

import (
	"path"
	"strings"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
)

// A resource inside an instance is named after its object if one property identifies the object: file#/etc/x,
// service#nginx. Its id and pending refreshes then do not depend on which instances declare it. Any other resource gets a
// private name, prefixed with the instance's id: exec#site#blog/reload.

// name assigns the manifest-wide name of a declaration inside the instance: public, or if that is "", a name prefixed with
// the instance's id. It reports whether it used the prefix.
func (in *instance) name(c *decode.Declaration, public string) (isPrivate bool) {
	local := c.Ref
	if c.Name = public; public == "" {
		c.Name = in.id + "/" + local.Name
		keepNamed(c, local.Name)
	}
	if c.Type == "exec" { // the name of the instance may have URL credentials
		c.Name = secret.HideInCommand(c.Name)
	}
	id := c.Ref.String()
	in.local[local] = id
	if alias := c.Get("alias"); alias != nil {
		if in.local[model.Ref{Type: c.Type, Name: alias.Text}] = id; c.Name != local.Name {
			alias.Text = in.id + "/" + alias.Text
		}
	} else if former := in.Get("alias"); former != nil && public == "" { // so that a renamed instance keeps its pending refreshes
		c.Set("alias", model.Value{Pos: former.Pos, Text: in.Type + "#" + former.Text + "/" + local.Name, Quoted: true})
	}
	return public == ""
}

// keepNamed explicitly sets the property that defaults to the resource's name, so that renaming the resource does not
// change it.
func keepNamed(c *decode.Declaration, name string) {
	if p := c.Vocabulary.For(model.ForName); p != nil && c.Get(p.Name) == nil && !c.IsWrong(p.Name) && (!p.Path || path.IsAbs(name)) {
		c.Set(p.Name, model.Value{Pos: c.Pos, Text: name, Quoted: true})
	}
}

// nameObject returns the name of the object that a resource manages, or "" if no single value identifies it.
func nameObject(c *decode.Declaration) string {
	p := c.Vocabulary.For(model.ForName)
	if len(c.Vocabulary.Identity) != 1 || p == nil {
		return ""
	}
	if c.IsWrong(p.Name) {
		name := c.WaitingObject()
		if name == "" || strings.HasPrefix(name, "${") { // the unknown value may turn out to be an absolute path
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

// normalize returns the canonical form of a property value: paths become clean and absolute, and suffixes such as .service
// are removed.
func normalize(c *decode.Declaration, p *model.Property, text string) string {
	switch {
	case !p.Path || strings.Contains(text, "://"):
		return strings.TrimSuffix(text, p.Suffix)
	case path.IsAbs(text):
		return path.Clean(text)
	}
	return path.Join(c.Base.Dir, text)
}

// localize rewrites c's references to other resources in the same instance as manifest-wide ids.
func (in *instance) localize(c *decode.Declaration) {
	for i := range c.Values {
		refs := &c.Values[i]
		if p := c.Vocabulary.ByName[refs.Name]; p == nil || p.Kind != model.Refs { // p is nil for `alias` on a fact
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

// find resolves a reference written inside the instance to manifest-wide ids. If nothing in the instance matches, the
// reference is returned unchanged.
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

// describePlace formats a source position, followed by the instances and includes that lead to it.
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

// haveOneOrigin reports whether two declarations are in the same file and variable scope, where a duplicate is an error. It
// is false for Ansible-style tasks, which may repeat.
func haveOneOrigin(a, b *decode.Declaration) bool {
	return a.Frame.File == b.Frame.File && a.Frame.Scope == b.Frame.Scope && !a.Frame.File.IsJinja
}

// variableName matches a variable in an expression or a condition.
var variableName = model.Pattern(`\bvar\??\.(\w+)`)

// findGiven returns the first variable mentioned in text that the instance's declaration sets.
func (in *instance) findGiven(text string) (given, bool) {
	for _, m := range variableName().FindAllStringSubmatch(text, -1) {
		if g, ok := in.given[m[1]]; ok {
			return g, true
		}
	}
	return given{}, false
}

// blame points the errors reported since the mark at the instance's declaration. An error caused by a passed value moves to
// that value's position. Other errors in the type's files get the instance's id appended. in may be nil.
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

package resolve

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/spelling"
)

// names finds resources by reference.
type names struct {
	in      entry.Entries
	indexes map[model.Ref]int // by name and by alias
	all     []string          // every name and alias, for suggestions; filled on first use
	guesses int               // names compared so far
}

// indexNames indexes the names and aliases of the resources and reports those
// that are given twice.
func indexNames(in entry.Entries, sink *entry.Sink) *names {
	x := &names{in: in, indexes: make(map[model.Ref]int, len(in.Resources))}
	for n := range in.Resources {
		r := &in.Resources[n]
		x.addName(n, r, sink)
		if r.Alias != "" {
			x.addAlias(n, r, sink)
		}
	}
	return x
}

const renameSuggestion = "give one of them another name"

func (x *names) addName(n int, r *model.Resource, sink *entry.Sink) {
	other, taken := x.indexes[r.Ref]
	if !taken {
		x.indexes[r.Ref] = n
		return
	}
	message, suggestion := "", renameSuggestion
	switch first := &x.in.Resources[other]; {
	case first.Ref == r.Ref && hasHiddenCredentials(r.Ref):
		message = "already defined at " + entry.Line(first.Pos) + ": a name does not include the credentials of its URLs"
		suggestion = "give each command a name of its own, and write its text under command"
	case first.Ref == r.Ref && first.Pos == r.Pos && x.in.IncludeOf(other) != x.in.IncludeOf(n):
		message, suggestion = x.explainTwoIncludes(other, n)
	case first.Ref == r.Ref && first.Pos == r.Pos && x.in.Unrolled[n]:
		message, suggestion = "for_each makes this name more than once", "put ${each.value} or ${each.key} into the name"
	case first.Ref == r.Ref:
		message = "already defined at " + entry.Line(first.Pos)
	default:
		message = fmt.Sprintf("already the alias of %s at %s", x.in.IDs[other], entry.Line(first.Pos))
	}
	p := entry.Subject{ID: x.in.IDs[n]}.Problem(r.Pos, message, suggestion)
	sink.RefuseValue(p, r.Origin.Values)
}

// hasHiddenCredentials reports whether the name of a command has *** in place of a URL's credentials.
func hasHiddenCredentials(ref model.Ref) bool {
	return ref.Type == "exec" && slices.ContainsFunc(secret.ListCredentials(ref.Name), func(found string) bool {
		return strings.Contains(found, "***")
	})
}

// explainTwoIncludes describes a name that one place in an included file gives to two
// resources.
func (x *names) explainTwoIncludes(first, second int) (message, suggestion string) {
	if a, b := x.in.IncludeOf(first), x.in.IncludeOf(second); a.File == "" || b.File == "" {
		return fmt.Sprintf("the include at %s makes it, and so does an include of this file without values", cmp.Or(a, b)),
			"put a value into the name, such as ${var.NAME}; or make a type with identity: [] of the file, which has one instance"
	}
	return fmt.Sprintf("the includes at %s and %s both make it", x.in.IncludeOf(first), x.in.IncludeOf(second)),
		"put a value that they give into the name, such as ${var.NAME}"
}

// addAlias indexes the alias of a resource. It may equal the resource's own name.
func (x *names) addAlias(n int, r *model.Resource, sink *entry.Sink) {
	alias := model.Ref{Type: r.Type, Name: r.Alias}
	other, taken := x.indexes[alias]
	switch {
	case !taken:
		x.indexes[alias] = n
	case other != n:
		message, suggestion := fmt.Sprintf("%s is already defined at %s", alias, entry.Line(x.in.Resources[other].Pos)), renameSuggestion
		if x.in.IncludeOf(other) != x.in.IncludeOf(n) && x.in.Resources[other].Pos == r.Pos {
			message, suggestion = x.explainTwoIncludes(other, n)
		}
		p := entry.Subject{ID: x.in.IDs[n], Property: "alias"}.Problem(x.in.AliasPos[n], message, suggestion)
		sink.RefuseValue(p, r.Origin.Values)
	}
}

// has reports whether a resource exists, readable or not.
func (x *names) has(ref model.Ref) bool {
	_, ok := x.indexes[ref]
	return ok || x.in.Unread[ref]
}

// find returns the index of the resource that a link names. It returns false for
// a link that names none, and reports it unless the cause is known already.
func (x *names) find(link entry.Link, property string, opts Options, sink *entry.Sink) (int, bool) {
	from := &x.in.Resources[link.From]
	refuse := func(message, suggestion string) {
		p := cmp.Or(x.in.Subjects[link.Pos], entry.Subject{ID: x.in.IDs[link.From], Property: property}).Problem(link.Pos, message, suggestion)
		sink.RefuseValue(p, from.Origin.Values)
	}
	ref, ok := model.ParseRef(link.Text)
	if !ok {
		refuse(fmt.Sprintf("%q is not a reference", link.Text), "write TYPE#NAME, such as "+from.Type+"#NAME")
		return 0, false
	}
	n, ok := x.indexes[ref]
	if !ok && !x.in.Unread[ref] && !opts.Partial && !x.in.Incomplete[ref.Type] {
		advice := adviseOnMissing(ref)
		if property == "subscribe" && from.Type == "exec" && ref.Type == "file" {
			advice = "declare it with its content; if settle does not write the file, name its path under inputs, without subscribe and refreshonly"
		}
		if property == "steps" {
			refuse(x.explainUnknownStep(ref))
			return 0, false
		}
		refuse("no resource "+ref.String(), cmp.Or(x.suggest(ref, opts), advice))
	}
	return n, ok
}

// adviseOnMissing returns the advice for a reference that names nothing, and resembles no name.
func adviseOnMissing(ref model.Ref) string {
	if ref.Type == "exec" { // the reference may have had no type
		return "declare it, or drop the reference; for another type, write TYPE#NAME"
	}
	return "declare it, or drop the reference"
}

// suggest returns a suggestion for a reference that names nothing, or "". A reference without a type has become
// exec#NAME, so it first looks for NAME among the other types.
func (x *names) suggest(ref model.Ref, opts Options) string {
	if meant := cmp.Or(x.suggestType(ref.Name, opts.Types), x.suggestPuppet(ref.Name)); meant != "" && ref.Type == "exec" {
		return entry.DidYouMean(meant)
	}
	return x.suggestName(ref.String(), ref.Name)
}

// suggestType returns the reference of a resource that is named without its type.
func (x *names) suggestType(name string, types []string) string {
	for _, t := range types {
		if ref := (model.Ref{Type: t, Name: name}); x.has(ref) {
			return ref.String()
		}
	}
	return ""
}

var inBrackets = model.Pattern(`^([A-Za-z]+)\[['"]?(.+?)['"]?\]$`)

// suggestPuppet returns the reference of a resource that is named as Puppet does:
// Exec['a'].
func (x *names) suggestPuppet(text string) string {
	m := inBrackets().FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	if ref := (model.Ref{Type: strings.ToLower(m[1]), Name: m[2]}); x.has(ref) {
		return ref.String()
	}
	return ""
}

// suggestName returns a suggestion for a reference that names nothing, "" when no
// name is close or when too many names were compared already.
func (x *names) suggestName(text, name string) string {
	if x.all == nil {
		for n := range x.in.Resources {
			x.all = append(x.all, x.in.IDs[n])
			if alias := x.in.Resources[n].AliasID(); alias != "" {
				x.all = append(x.all, alias)
			}
			x.all = append(x.all, x.in.Resources[n].Origin.Instances...)
		}
	}
	if x.guesses += len(x.all); x.guesses > entry.MaxGuesses {
		return ""
	}
	for _, known := range x.all {
		if strings.HasPrefix(known, text+",") || strings.HasPrefix(known, text+" #") {
			return fmt.Sprintf("did you mean %q? quote it: YAML ends it at the mark", known)
		}
	}
	meant, _ := spelling.Closest(text, x.all, spelling.Tolerance(name))
	return entry.DidYouMean(meant)
}

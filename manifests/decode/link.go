package decode

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/secret"
	"github.com/settle-cm/settle/model/value"
)

// This file gives each reference the full name of its resource: it adds the namespace, and replaces a call by the name of that
// call. It runs when all files are read, because a reference may precede its task.

// linkedProperties are the properties whose items name resources.
var linkedProperties = slices.Concat(entry.LinkProperties[:], []string{"steps", entry.Closes, entry.Pins})

// linker rewrites the references of declarations.
type linker struct {
	*decoder
	all      []*Declaration               // grows with each call that is decoded
	declared map[string]bool              // the ids and aliases of all that are written in the manifest
	recipes  map[string]*recipe           // the tasks with `vars`, by name and by alias
	calls    map[string]map[string]string // the values of the decoded calls, by their id
	callsOf  map[string][]string          // the ids of the calls with values, by the id of their task

	variableSecrets map[secret.Level][]string // the cache of listSecrets
}

// Link rewrites the references of the declarations, which are all that Read has found in the files of the manifest. It reads each
// call with values that a reference or Options.Calls names, and passes its declaration to visit.
func (s Stages) Link(declarations []*Declaration, visit func(*Declaration)) {
	k := &linker{
		decoder: s.d, declared: map[string]bool{}, recipes: map[string]*recipe{},
		calls: map[string]map[string]string{}, callsOf: map[string][]string{},
	}
	for _, c := range declarations {
		k.add(c)
	}
	s.d.hold = s.hold(func(c *Declaration) {
		k.add(c)
		visit(c)
	})
	for _, typed := range k.Calls {
		id := "exec#" + typed.Task // a value on the command line may have removed the task
		if t := k.recipes[typed.Task]; t != nil {
			id = k.addCall(t, typed.Values, site{pos: model.Pos{File: "settle task " + typed.Task}})
		}
		k.out.CallNames = append(k.out.CallNames, strings.TrimPrefix(id, "exec#"))
	}
	for i := range k.out.Checks {
		c := &k.out.Checks[i]
		for j := range c.References {
			k.link(&c.References[j], site{subject: entry.Subject{ID: c.ID, Property: "covers"}})
		}
	}
	for linked := 0; linked < len(k.all); { // a declaration may add calls
		added := k.all[linked:]
		for _, c := range added {
			k.linkDeclaration(c)
		}
		linked += len(added)
	}
	k.includeCalls()
}

// add indexes a declaration.
func (k *linker) add(c *Declaration) {
	k.all = append(k.all, c)
	if c.call.TaskCall != nil && len(c.call.Values) > 0 && !c.call.IsInline {
		return
	}
	names := []string{c.Name}
	if alias := c.Get("alias"); alias != nil {
		names = append(names, alias.Text)
	}
	for _, name := range names {
		k.declared[c.Type+"#"+name] = true
		if c.call.TaskCall != nil && !c.call.IsInline {
			k.recipes[name] = c.call.recipe
		}
	}
}

// site is the place of a reference.
type site struct {
	from    *Declaration // nil for the command line and for a health check
	subject entry.Subject
	pos     model.Pos
}

// isSample reports whether the reference may contain a made-up value; see call.samples.
func (s site) isSample() bool { return s.from != nil && s.from.call.samples != nil }

func (s site) namespace() string {
	if s.from == nil {
		return ""
	}
	return s.from.Frame.Scope.Namespace()
}

func (k *linker) linkDeclaration(c *Declaration) {
	for _, property := range linkedProperties {
		v := c.Get(property)
		if v == nil || c.Vocabulary.ByName[property].Purpose == model.ForVariable {
			continue
		}
		at := site{from: c, subject: entry.Subject{ID: c.Ref.String(), Property: property}}
		if v.Items = slices.Clone(v.Items); v.Shape != model.List { // a default shares its items
			k.link(v, at)
		}
		for i := range v.Items {
			k.link(&v.Items[i], at)
		}
		if property == entry.Closes {
			k.checkPair(c, v)
		}
	}
}

// checkPair refuses an opener or a closer with `vars`. A later run could not decode the closer for the values of an owed cleanup.
func (k *linker) checkPair(closer *Declaration, closes *model.Value) {
	for _, opener := range closes.Each() {
		hasVars := k.recipes[strings.TrimPrefix(opener.Text, "exec#")] != nil || k.calls[opener.Text] != nil
		if hasVars || closer.call.TaskCall != nil {
			k.refuse(entry.Subject{ID: closer.Ref.String(), Property: entry.Closes}, opener.Pos, nil,
				"an opener or a closer cannot have vars", "declare them under the vars of the manifest")
		}
	}
}

// link replaces a reference by the id that it stands for. It looks a name up in the namespace of the reference, and then in each
// namespace around it. A pattern stays in its own namespace.
func (k *linker) link(reference *model.Value, at site) {
	at.pos = reference.Pos
	ref := parseReference(reference.Text)
	if ref.Type != "exec" && ref.Type != model.FactType {
		return
	}
	var words callWords // if it may be a call
	for namespace := range model.ListNamespaces(at.namespace()) {
		id := ref.Type + "#" + namespace + ref.Name
		if k.declared[id] && k.recipes[namespace+ref.Name] == nil {
			reference.Text = spellLike(reference.Text, id, at)
			return
		}
		if words.task == "" {
			words = k.splitCall(ref, at)
		}
		if t := k.recipes[namespace+words.task]; t != nil && ref.Type == "exec" {
			reference.Text = spellLike(reference.Text, k.linkCall(t, words, at), at)
			return
		}
		if k.refuseValues(namespace, words, at) {
			k.addUnread(ref)
			return
		}
	}
	id := ref.Type + "#" + at.namespace() + ref.Name
	if reference.Text = spellLike(reference.Text, id, at); at.isSample() && k.mayHaveSample(at) {
		k.addUnread(model.Ref{Type: ref.Type, Name: at.namespace() + ref.Name})
	}
}

// parseReference splits a reference. It names an exec unless its first word has a type, because a value may contain #.
func parseReference(text string) model.Ref {
	if typ, name, hasType := strings.Cut(text, "#"); hasType && !strings.Contains(typ, " ") {
		return model.Ref{Type: typ, Name: name}
	}
	return model.Ref{Type: "exec", Name: text}
}

// spellLike returns id for a reference that was written as text. An item of `steps` keeps its form, because messages show it.
func spellLike(text, id string, at site) string {
	if at.subject.Property == "steps" && !strings.HasPrefix(text, "exec#") {
		return strings.TrimPrefix(id, "exec#")
	}
	return id
}

// mayHaveSample reports whether the reference is written with a parameter.
func (k *linker) mayHaveSample(at site) bool {
	n := parse.Lookup(at.from.properties, at.subject.Property)
	if item := findItem(at); item != nil {
		n = item
	}
	return n != nil && value.HasExpression(n.Value) && at.from.call.IsUsedIn(n.Value)
}

// includeCalls makes the name of a task stand for all its calls under `covers`, `pins` and `before`, which run nothing.
func (k *linker) includeCalls() {
	if len(k.callsOf) == 0 {
		return
	}
	for i := range k.out.Checks {
		k.out.Checks[i].References = k.withCalls(k.out.Checks[i].References)
	}
	for _, c := range k.all {
		for _, property := range []string{entry.Pins, "before"} {
			if v := c.Get(property); v != nil && c.Vocabulary.ByName[property].Kind == model.Refs {
				*v = model.Value{Pos: v.Pos, Shape: model.List, Items: k.withCalls(v.Each()), Default: v.Default}
			}
		}
	}
}

func (k *linker) withCalls(references []model.Value) (all []model.Value) {
	for _, reference := range references {
		all = append(all, reference)
		for _, id := range k.callsOf[reference.Text] {
			all = append(all, model.Value{Pos: reference.Pos, Text: id})
		}
	}
	return all
}

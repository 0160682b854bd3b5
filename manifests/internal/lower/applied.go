package lower

import (
	"fmt"
	"maps"
	"slices"

	"github.com/settle-cm/settle/manifests/decode"
	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/eval"
	"github.com/settle-cm/settle/model"
)

// Applied replaces decode.Decode for a CCM manifest that applies other files. Each use of `apply` has its own names, so one
// file can be applied several times. Declarations of the same object are merged, as for included files.
func Applied(sections []decode.Section, env *eval.Env, opts decode.Options, sink *entry.Sink) entry.Entries {
	l := &lowering{env: env, sink: sink, stages: decode.NewStages(sections, env, opts, sink), renamed: map[string]string{}}
	l.Options.Options = opts
	parts := make([][]part, len(sections))
	for i, s := range sections {
		l.includes = entry.Put(l.includes, origin{s.File, s.Scope}, s.Includes)
		l.stages.Read(s, nil, func(c *decode.Declaration) {
			parts[i] = append(parts[i], part{resource: &resource{Declaration: c, index: -1}})
		})
	}
	names := nameApplied(sections, parts)
	for i, s := range sections {
		names.localizeSection(s, parts[i])
		l.collect(parts[i], nil)
	}
	l.merge()
	l.add()
	l.link()
	return *l.stages.Entries()
}

// renamable lists the types that do the same under another name, which are the types of CCM. The name of a `block` or a
// `provision` is part of what it writes.
var renamable = []string{"archive", "exec", "file", "package", "service"}

// scopedRef is a reference as one use of a file writes it.
type scopedRef struct {
	scope *eval.Scope
	text  string
}

// namedObject is an object together with the name that a declaration gives it.
type namedObject struct {
	object
	name string
}

// appliedNames assigns manifest-wide ids to the names and aliases in applied files.
type appliedNames struct {
	uses    map[model.Ref]int      // how often each id was requested
	objects map[namedObject]string // the assigned name
	local   map[scopedRef][]string // the ids that a reference means in the file that declares its target
	earlier map[string][]string    // the ids that a reference means in any other file, at the current section

	contested map[model.Ref]bool // see findContested

	followsApply bool // the current section comes after an applied file
}

// nameApplied renames the declarations whose names another file has. The manifest itself comes first, so that a further
// `apply` changes none of its ids.
func nameApplied(sections []decode.Section, parts [][]part) *appliedNames {
	n := &appliedNames{
		uses: map[model.Ref]int{}, objects: map[namedObject]string{}, local: map[scopedRef][]string{}, earlier: map[string][]string{},
		contested: findContested(sections, parts),
	}
	for _, isApplied := range []bool{false, true} {
		for i, s := range sections {
			if isApplied != (len(s.Applied) > 0) {
				continue
			}
			for _, p := range parts[i] {
				n.name(s, p.resource)
			}
		}
	}
	return n
}

// findContested returns the names and aliases that several files give to different resources, if an `apply` with an alias
// leads to one of these files. No applied file keeps such a name, or the order of the applies would decide which one does.
func findContested(sections []decode.Section, parts [][]part) map[model.Ref]bool {
	type declarer struct {
		scope    *eval.Scope
		object   object
		isObject bool
	}
	first, isRepeated, isAliased := map[model.Ref]declarer{}, map[model.Ref]bool{}, map[model.Ref]bool{}
	for i, s := range sections {
		hasAlias := slices.ContainsFunc(s.Applied, func(by decode.Applier) bool { return len(by.Names) > 1 })
		add := func(ref model.Ref, by declarer) {
			isAliased[ref] = isAliased[ref] || hasAlias
			other, isKnown := first[ref]
			isShared := by.isObject && other.isObject && by.object == other.object
			if !isKnown {
				first[ref] = by
			} else if other.scope != by.scope && !isShared {
				isRepeated[ref] = true
			}
		}
		for _, p := range parts[i] {
			key, isObject := p.resource.identify()
			add(p.resource.Ref, declarer{s.Scope, key, isObject})
			if alias := p.resource.Get("alias"); alias != nil {
				add(model.Ref{Type: p.resource.Type, Name: alias.Text}, declarer{scope: s.Scope})
			}
		}
	}
	maps.DeleteFunc(isRepeated, func(ref model.Ref, _ bool) bool { return !isAliased[ref] })
	return isRepeated
}

// name sets the name and the alias of a declaration. If an earlier declaration has the same name for the same object, both
// get one id, and merge combines them.
func (n *appliedNames) name(s decode.Section, r *resource) {
	written := r.Ref
	key, isObject := r.identify()
	shared, isShared := n.objects[namedObject{key, written.Name}]
	switch {
	case isShared:
		r.Name = shared
		n.local[scopedRef{s.Scope, written.String()}] = []string{r.Ref.String()}
	case slices.Contains(renamable, r.Type):
		r.Name = n.assign(s, written)
	}
	if r.Ref != written {
		keepNamed(r.Declaration, written.Name)
	}
	if isObject {
		n.objects[namedObject{key, written.Name}] = r.Name
	}
	if alias := r.Get("alias"); alias != nil {
		r.writtenAlias = alias.Text
		alias.Text = n.assign(s, model.Ref{Type: r.Type, Name: alias.Text})
	}
}

// assign returns the manifest-wide name for a name or an alias: the name itself if it is free, and otherwise LABEL/NAME. A
// name that one file repeats gets the same result again, so that package resolve refuses it.
func (n *appliedNames) assign(s decode.Section, written model.Ref) string {
	key := scopedRef{s.Scope, written.String()}
	if ids := n.local[key]; ids != nil {
		ref, _ := model.ParseRef(ids[0])
		return ref.Name
	}
	ref, label := written, ""
	for _, by := range slices.Backward(s.Applied) {
		label += by.Names[len(by.Names)-1] + "/"
	}
	if n.uses[ref] > 0 || n.contested[ref] {
		ref.Name = label + written.Name
	}
	if n.uses[ref]++; n.uses[ref] > 1 { // the same file again, without an alias
		ref.Name = fmt.Sprint(label, n.uses[ref], "/", written.Name)
	}
	n.local[key] = []string{ref.String()}
	return ref.Name
}

// localizeSection rewrites the references of a section as manifest-wide ids. It must be called in the order of the sections.
func (n *appliedNames) localizeSection(s decode.Section, parts []part) {
	var ids []string
	for _, p := range parts {
		r := p.resource
		n.localize(s.Scope, r.Declaration)
		ids = append(ids, r.Ref.String())
		for _, name := range []string{r.Frame.Ref.Name, r.writtenAlias} {
			text := model.Ref{Type: r.Type, Name: name}.String()
			if own := n.local[scopedRef{s.Scope, text}]; own != nil {
				n.earlier[text] = own
			}
		}
	}
	for _, by := range s.Applied {
		n.followsApply = true
		for _, name := range by.Names {
			key := scopedRef{by.Scope, "apply#" + name}
			n.local[key], n.earlier[key.text] = append(n.local[key], ids...), append(n.earlier[key.text], ids...)
		}
	}
}

// localize rewrites the references of a declaration. A reference means the resource in the same file, and otherwise the last
// earlier resource with that name. A reference to an `apply` means all resources of the applied file.
func (n *appliedNames) localize(scope *eval.Scope, c *decode.Declaration) {
	for i := range c.Values {
		refs := &c.Values[i]
		if c.Vocabulary.ByName[refs.Name].Kind != model.Refs {
			continue
		}
		var items []model.Value
		for _, ref := range refs.Each() {
			for _, ref.Text = range n.find(scopedRef{scope, ref.Text}) {
				items = append(items, ref)
			}
		}
		isSame := slices.EqualFunc(items, refs.Each(), func(a, b model.Value) bool { return a.Text == b.Text })
		if n.followsApply || !isSame { // the digests of stored holds depend on which references become lists
			refs.Value = model.Value{Pos: refs.Pos, Shape: model.List, Items: items, Default: refs.Default}
		}
	}
}

func (n *appliedNames) find(ref scopedRef) []string {
	if ids, ok := n.local[ref]; ok {
		return ids
	}
	if ids, ok := n.earlier[ref.text]; ok {
		return ids
	}
	return []string{ref.text}
}

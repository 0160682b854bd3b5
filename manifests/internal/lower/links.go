package lower

import (
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/patterns"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
)

// side is one end of a dependency: an instance, or a single resource.
type side struct {
	members  []*resource
	instance *instance // nil for a single resource
}

func (in *instance) side() side { return side{in.members, in} }

func (s side) has(r *resource) bool {
	if len(s.members) < len(r.instances) { // search the shorter list: a thousand instances may share a resource
		return s.instance != nil && slices.Contains(s.members, r)
	}
	return slices.Contains(r.instances, s.instance)
}

// linker turns references from and to instances into dependencies between resources.
type linker struct {
	*lowering
	out     *entry.Entries
	byID    map[string]*resource // keyed by id and by alias
	byIndex []*resource
	made    [len(entry.LinkProperties)][]entry.References
	sides   map[string][]side         // cache for find
	loose   map[*instance][]*instance // for each instance, the instances it waits for and shares a resource with
	awaited map[*instance]bool        // the instances that appear in the lists of loose

	follows  map[*instance][]side // the direct dependencies of each instance
	waits    map[wait][]*resource
	unsure   []connection        // dependencies on instances whose resources may not propagate a failure
	requires map[string][]string // see model.Sharing.Requires
}

// link rewrites references to instances and merged declarations, and adds the dependencies that instances declare.
func (l *lowering) link() {
	if len(l.all)+len(l.renamed) == 0 {
		return
	}
	k := &linker{lowering: l, out: l.stages.Entries(), byID: map[string]*resource{}, sides: map[string][]side{}}
	k.out.IsLowered = true
	for _, r := range l.resources {
		if r.index < 0 {
			continue
		}
		k.byIndex, k.byID[k.out.IDs[r.index]] = append(k.byIndex, r), r
		if alias := k.out.Resources[r.index].AliasID(); alias != "" {
			k.byID[alias] = r
		}
	}
	for by := range k.out.Links {
		for i := range k.out.Links[by] {
			k.replace(&k.out.Links[by][i], model.EdgeKind(by))
		}
	}
	for _, in := range l.all {
		k.placeProgram(in)
		k.listRefreshed(in)
		for _, u := range in.uses {
			k.linkUse(u)
		}
	}
	k.replaceCoversAndPins()
	k.passRequirementsOn()
	k.order()
	k.share()
	for by := range k.made {
		k.out.Links[by] = append(k.out.Links[by], k.made[by]...)
	}
}

// rename maps a declaration's id to the id of its merged resource.
func (k *linker) rename(id string) string {
	for range 2 { // an id can change twice: by a merge, and then by renameShared
		if other, ok := k.renamed[id]; ok {
			id = other
		}
	}
	return id
}

// replace replaces a resource's references to instances with dependencies on the instances' resources.
func (k *linker) replace(links *entry.References, by model.EdgeKind) {
	from := k.byIndex[links.From]
	kept := make([]entry.Reference, 0, len(links.Items))
	for i, item := range links.Items {
		item.Text = k.rename(item.Text)
		typ, _, _ := strings.Cut(item.Text, "#")
		if k.byName[typ] == nil || len(k.find(item.Text)) == 0 {
			kept = append(kept, item)
			if by == model.ByBefore || by == model.ByNotify {
				k.noteWait(wait{resource: k.byID[item.Text]}, from, true)
			}
			continue
		}
		for _, to := range k.find(item.Text) {
			if from.in == to.instance && from.in.program != nil { // inside an instance, its own id means its script
				to = side{members: []*resource{from.in.program}}
			}
			if !links.Restart {
				k.connect(side{members: []*resource{from}}, to, by, links.Link(i).Pos)
				continue
			}
			for _, r := range to.members {
				if item.Text = r.Ref.String(); r != from {
					kept = append(kept, item)
				}
			}
		}
	}
	links.Items = kept
}

// find returns the instances and resources that a reference or a pattern names.
func (k *linker) find(text string) []side {
	found, known := k.sides[text]
	if known {
		return found
	}
	ref, _ := model.ParseRef(text)
	switch in, r := k.instances[text], k.byID[k.rename(text)]; {
	case in != nil:
		found = []side{in.side()}
	case r != nil:
		found = []side{{members: []*resource{r}}}
	case strings.Contains(ref.Name, "*") && k.sink.Budget.Spend(budget.Steps, len(k.byIndex)):
		for _, u := range k.uses[ref.Type] {
			if u.instance != nil && patterns.Matches(ref, u.Ref) {
				found = append(found, u.instance.side())
			}
		}
		for _, r := range k.byIndex {
			if k.byName[ref.Type] == nil && patterns.Matches(ref, r.Ref) {
				found = append(found, side{members: []*resource{r}})
			}
		}
	}
	k.sides[text] = found
	return found
}

// linkUse adds the dependencies, such as `require` and `subscribe`, that an instance declares.
func (k *linker) linkUse(u *use) {
	for by, property := range entry.LinkProperties {
		refs := u.Get(property)
		if refs == nil {
			continue
		}
		for _, ref := range refs.Each() {
			found := k.find(ref.Text)
			if k.instances[ref.Text] == u.instance && !refs.Default {
				k.refuse(ref.Pos, u.id, property, u.id+" refers to itself", "take it out")
			}
			for _, to := range found {
				if to.instance != u.instance {
					k.connect(u.instance.side(), to, model.EdgeKind(by), ref.Pos)
				}
			}
			if len(found) == 0 {
				k.linkUnknown(u, model.EdgeKind(by), ref)
			}
		}
	}
}

// linkUnknown copies an unresolved reference to the instance's resources. It may name a resource that depends on an unread
// fact; otherwise it is reported later.
func (k *linker) linkUnknown(u *use, by model.EdgeKind, ref model.Value) {
	for _, r := range u.instance.members {
		if by == model.BySubscribe && !isRefreshed(r) {
			k.addLink(r, model.ByRequire, ref.Text, ref.Pos)
		} else {
			k.addLink(r, by, ref.Text, ref.Pos)
		}
	}
	k.out.Subjects = entry.Put(k.out.Subjects, ref.Pos, entry.Subject{ID: u.id, Property: by.String()})
}

func (k *linker) addLink(r *resource, by model.EdgeKind, text string, at model.Pos) {
	item := entry.Reference{Text: text, Line: int32(at.Line), Column: int32(at.Column)}
	k.made[by] = append(k.made[by], entry.References{From: r.index, File: at.File, IsDerived: true, Items: []entry.Reference{item}})
}

// isRefreshed reports whether refreshing an instance refreshes its resource r, such as a service.
func isRefreshed(r *resource) bool {
	only := r.Get("refreshonly")
	return r.Vocabulary.Refreshed || only != nil && only.Bool && r.Vocabulary.ByName["refreshonly"].Purpose != model.ForVariable
}

// connect adds the dependencies for one reference. An ordering dependency on a shared resource is soft (dropped if it would
// create a cycle), because other declarations may need the opposite order.
func (k *linker) connect(waiting, first side, by model.EdgeKind, at model.Pos) {
	if by == model.ByBefore || by == model.ByNotify {
		waiting, first = first, waiting
	}
	if !k.sink.Spend(at, budget.References, len(waiting.members)*len(first.members)) {
		return
	}
	isRefresh := by == model.BySubscribe || by == model.ByNotify
	if isRefresh {
		k.noteIdleRefresh(waiting.instance, by, at)
	}
	c := connection{waiting, first, at, k.admitLoose(waiting, first, at)}
	k.noteRequired(c)
	for _, w := range waiting.members {
		kind := model.ByRequire
		if isRefresh && (waiting.instance == nil || isRefreshed(w)) {
			kind = model.BySubscribe
		}
		for _, f := range first.members {
			if w != f && w.index >= 0 && f.index >= 0 {
				k.addEdge(c, w, f, kind)
			}
		}
	}
}

// connection is a resolved reference: waiting depends on first.
type connection struct {
	waiting, first side
	at             model.Pos
	isLoose        bool // see admitLoose
}

// addEdge makes w, from the waiting side of c, depend on f, from the other side.
func (k *linker) addEdge(c connection, w, f *resource, kind model.EdgeKind) {
	isInBoth := c.first.has(w) || c.waiting.has(f)
	isShared := c.waiting.instance != nil && w.isShared() || c.first.instance != nil && f.isShared()
	switch isOrder := kind == model.ByRequire; {
	case isInBoth && isOrder && c.waiting.instance != nil && c.first.instance != nil: // shared by both instances, whose types already order it
	case isInBoth || (isShared || c.isLoose) && isOrder:
		k.wish(w, f, kind)
	default:
		k.addLink(w, kind, k.out.IDs[f.index], c.at)
		k.made[kind][len(k.made[kind])-1].IsDerived = c.first.instance != nil
	}
}

// noteIdleRefresh reports that refreshing an instance has no effect, because none of its resources can be refreshed. in may
// be nil.
func (k *linker) noteIdleRefresh(in *instance, by model.EdgeKind, at model.Pos) {
	if in != nil && len(in.members) > 0 && !slices.ContainsFunc(in.members, isRefreshed) {
		message := "a refresh does nothing in " + in.id + ": it has no service, no refreshonly command and no program with refresh"
		k.sink.Note(entry.Subject{Property: by.String()}.Problem(at, message, "write require or before"))
	}
}

// admitLoose reports whether two instances share a resource, such as a service. Any of their resources may depend on the
// shared one, so all ordering between them must be soft (dropped on a cycle). It reports an error if such instances wait
// for each other.
func (k *linker) admitLoose(waiting, first side, at model.Pos) bool {
	if waiting.instance == nil || !slices.ContainsFunc(waiting.members, first.has) {
		return false
	}
	seen := map[*instance]bool{}
	for open := []*instance{first.instance}; k.awaited[waiting.instance] && len(open) > 0; open = open[1:] {
		if open[0] == waiting.instance {
			k.refuse(at, waiting.instance.id, "", waiting.instance.id+" and "+first.instance.id+" wait for each other", "take one of the references out")
			return true
		}
		for _, next := range k.loose[open[0]] {
			if !seen[next] {
				seen[next], open = true, append(open, next)
			}
		}
	}
	k.loose = entry.Put(k.loose, waiting.instance, append(k.loose[waiting.instance], first.instance))
	k.awaited = entry.Put(k.awaited, first.instance, true)
	return true
}

func (k *linker) wish(waiting, first *resource, by model.EdgeKind) {
	if waiting != first && waiting.index >= 0 && first.index >= 0 {
		k.out.Wishes = append(k.out.Wishes, entry.Wish{From: waiting.index, On: first.index, By: by, Refresh: by == model.BySubscribe})
	}
}

// placeProgram orders an instance's script after its other resources, or before them with `ensure: absent`.
func (k *linker) placeProgram(in *instance) {
	for _, r := range in.members {
		switch {
		case in.program == nil:
		case in.isAbsent && !r.isShared():
			k.wish(r, in.program, model.ByRequire)
		case !in.isAbsent:
			k.wish(in.program, r, model.ByRequire)
		}
	}
}

// listRefreshed records which resources are refreshed when the instance is.
func (k *linker) listRefreshed(in *instance) {
	var ids []string
	for _, r := range in.members {
		if isRefreshed(r) {
			ids = append(ids, k.out.IDs[r.index])
		}
	}
	k.out.Refreshed = entry.Put(k.out.Refreshed, in.id, ids)
}

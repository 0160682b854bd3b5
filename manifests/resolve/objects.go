package resolve

import (
	"fmt"
	"iter"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// claims returns the claims of all resources, each with the index of its resource.
func claims(in entry.Entries) iter.Seq2[int, *model.Claim] {
	return func(yield func(int, *model.Claim) bool) {
		for n := range in.Resources {
			for i := range in.Resources[n].Objects {
				if !yield(n, &in.Resources[n].Objects[i]) {
					return
				}
			}
		}
	}
}

// owner is a resource with one of its claims.
type owner struct {
	resource int
	*model.Claim
}

// owners is the table of those who own a part of an object.
type owners struct {
	parts  map[model.Object][]owner // all but pieces, of which an object may have thousands
	pieces map[piece]owner
}

type piece struct {
	model.Object
	part string
}

// add adds an owner of an object. It returns another resource that owns an overlapping part.
func (t *owners) add(o model.Object, next owner) (owner, bool) {
	for _, other := range t.parts[o] {
		if other.resource != next.resource && model.Overlap(other.Part, next.Part) {
			return other, true
		}
	}
	if !model.IsPiece(next.Part) {
		t.parts[o] = append(t.parts[o], next)
		return owner{}, false
	}
	if other, ok := t.pieces[piece{o, next.Part}]; ok {
		return other, other.resource != next.resource
	}
	t.pieces[piece{o, next.Part}] = next
	if _, ok := t.pieces[piece{o, model.Whole}]; !ok { // the first piece stands for all
		t.pieces[piece{o, model.Whole}], t.parts[o] = next, append(t.parts[o], next)
	}
	return owner{}, false
}

// refuseSecondOwners refuses a part of an object that two resources own: each would undo the
// work of the other. One conflict of a resource is enough to report.
func refuseSecondOwners(in entry.Entries, sink *entry.Sink) {
	table := owners{map[model.Object][]owner{}, map[piece]owner{}}
	links, refused := newDeclaredLinks(in), -1
	for n, c := range claims(in) {
		if !c.IsExclusive() || n == refused {
			continue
		}
		o := c.Object
		if o.Kind == model.ObjectPath {
			o.Name = links.follow(o.Name)
		}
		other, taken := table.add(o, owner{n, c})
		if !taken || shareDirectory(in, owner{n, c}, other) || shareDirectory(in, other, owner{n, c}) {
			continue
		}
		if areTasks(in, n, other.resource) { // so that a plan knows that the first one may change what the second one finds
			in.Resources[n].Upstream = append(in.Resources[n].Upstream, model.Edge{On: other.resource, By: model.ByObject})
			continue
		}
		refused = n
		isSecondPath := other.Name != c.Name && c.Part == model.PartAttributes // see refuseSecondPaths
		if !isSecondPath && in.IDs[n] != in.IDs[other.resource] {              // a name that is given twice has its own message
			refuseOwner(in, owner{n, c}, other, sink)
		}
	}
}

// areTasks reports whether two resources are tasks, which act one after the other on whatever they find.
func areTasks(in entry.Entries, a, b int) bool {
	return in.Resources[a].KeepsPlace && in.Resources[b].KeepsPlace
}

// shareDirectory reports whether one resource only declares the directory that the other one provides
// and fills, such as the owner of a mount point or of a checkout.
func shareDirectory(in entry.Entries, directory, filler owner) bool {
	provides := func(c model.Claim) bool { return c.Role == model.RoleProvides && c.Object == filler.Object }
	return in.Resources[directory.resource].Footprint.Directory && directory.Part == model.PartContent && filler.Part == model.PartContent &&
		slices.ContainsFunc(in.Resources[filler.resource].Objects, provides)
}

func refuseOwner(in entry.Entries, second, first owner, sink *entry.Sink) {
	other := in.IDs[first.resource] + " at " + entry.Line(in.Resources[first.resource].Pos)
	subject := entry.Subject{ID: in.IDs[second.resource], Property: second.Property}
	message, suggestion := fmt.Sprintf("%s is already declared by %s", second.Object, other), "declare it in one place"
	switch {
	case second.Kind != model.ObjectPath:
	case second.Part == model.PartAttributes:
		suggestion = "declare all of it in one place"
	case model.IsPiece(second.Part) && model.IsPiece(first.Part):
		message = fmt.Sprintf("the same part of %s is already declared by %s", second.Object, other)
	case model.IsPiece(second.Part) || model.IsPiece(first.Part):
		message = fmt.Sprintf("%s is written by %s already", second.Object, other)
		suggestion = "declare either the whole content or parts of it"
	default:
		subject.Property = ""
		message, suggestion = fmt.Sprintf("%s is written by %s already", second.Object, other), "let one resource write it"
	}
	sink.RefuseValue(subject.Problem(second.Pos, message, suggestion), in.Resources[second.resource].Values)
}

// addNeeds makes resources wait for those that make the objects which they need, and an
// object's removal for those that need it. These edges come before those of paths, so that
// they win where both would close a cycle.
func addNeeds(in entry.Entries, sink *entry.Sink) {
	makers, homes := map[model.Object][]owner{}, map[string]int{}
	for n, c := range claims(in) {
		switch {
		case c.Kind == model.ObjectPath && c.Role == model.RoleProvides:
			homes[c.Name] = n
		case c.Kind != model.ObjectPath && c.Role != model.RoleNeeds:
			makers[c.Object] = append(makers[c.Object], owner{n, c})
		}
	}
	var edges [][2]int
	for n, c := range claims(in) {
		if c.Role == model.RoleNeeds && !c.IsCollective() {
			edges = appendNeeds(edges, n, makers[c.Object])
		}
		if len(edges) > entry.MaxLinks {
			refuseReads(in, n, sink)
			return
		}
	}
	joinImplied(in.Resources, edges, model.ByObject)
	joinImplied(in.Resources, listProvided(in, makers, homes), model.ByObject)
}

func appendNeeds(edges [][2]int, n int, makers []owner) [][2]int {
	for _, maker := range makers {
		switch {
		case maker.resource == n:
		case maker.Role == model.RoleRemoves:
			edges = append(edges, [2]int{maker.resource, n})
		default:
			edges = append(edges, [2]int{n, maker.resource})
		}
	}
	return edges
}

// listProvided returns the edges between those who provide an object and those who own it. A
// declared group goes before the user that would make it, unless it is absent. A path goes after
// the resource that provides it, or a directory above it.
func listProvided(in entry.Entries, makers map[model.Object][]owner, homes map[string]int) (edges [][2]int) {
	found := map[string]int{}
	for n, c := range claims(in) {
		switch {
		case !c.IsExclusive():
		case c.Kind != model.ObjectPath:
			for _, other := range makers[c.Object] {
				if other.Role == model.RoleProvides {
					edges = appendNeeds(edges, other.resource, []owner{{n, c}})
				}
			}
		case len(homes) > 0 && len(c.Name) <= entry.MaxPath:
			if provider := findNearest(c.Name, homes, found); provider >= 0 && provider != n {
				edges = append(edges, [2]int{n, provider})
			}
		}
	}
	return edges
}

// listEdited returns the files of which resources own a piece.
func listEdited(in entry.Entries) (edited []entry.PathOf) {
	for n, c := range claims(in) {
		if c.Kind == model.ObjectPath && model.IsPiece(c.Part) {
			edited = append(edited, entry.PathOf{Resource: n, Path: c.Name})
		}
	}
	return edited
}

// indexEditors returns the resources of listEdited by path.
func indexEditors(in entry.Entries) map[string][]int {
	editors := map[string][]int{}
	for _, e := range listEdited(in) {
		editors[e.Path] = append(editors[e.Path], e.Resource)
	}
	return editors
}

// addFills adds the claims of resources that make entries which the manifest does not name.
func addFills(in entry.Entries) {
	for _, p := range in.Occupied {
		if r := &in.Resources[p.Resource]; p.Fills {
			r.Objects = append(r.Objects, model.Claim{Object: model.PathObject(p.Path), Role: model.RoleFills})
		}
	}
}

// addCreates adds claims for the paths that commands make in a purged directory. Elsewhere they
// would only cost time.
func addCreates(in entry.Entries) {
	purged, found := map[string]int{}, map[string]int{}
	for n, c := range claims(in) {
		if c.Part == model.PartEntries {
			purged[c.Name] = n
		}
	}
	for i := 0; len(purged) > 0 && i < len(in.Makes); i++ {
		if m := in.Makes[i]; len(m.Path) <= entry.MaxPath && findNearest(m.Path, purged, found) >= 0 {
			r := &in.Resources[m.Resource]
			r.Objects = append(r.Objects, model.Claim{Object: model.PathObject(m.Path), Role: model.RoleNeeds})
		}
	}
}

package resolve

import (
	"fmt"
	"iter"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
)

// claims yields each resource's index with each of its claims. A claim states that the resource owns, removes, provides or
// needs an object such as a path or a user.
func claims(in entry.Entries) iter.Seq2[int, *model.Claim] {
	return func(yield func(int, *model.Claim) bool) {
		for n := range in.Resources {
			for i := range in.Resources[n].Objects.Claims {
				if !yield(n, &in.Resources[n].Objects.Claims[i]) {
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

// owners records which resource owns which part of each object.
type owners struct {
	parts  map[model.Object][]owner // excludes pieces (such as lines), of which a file may have thousands
	pieces map[piece]owner
}

type piece struct {
	model.Object
	part string
}

// add records an owner of a part of o. If another resource owns an overlapping part, add returns that owner and true.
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
	if _, ok := t.pieces[piece{o, model.Whole}]; !ok { // in t.parts, the first piece represents all pieces
		t.pieces[piece{o, model.Whole}], t.parts[o] = next, append(t.parts[o], next)
	}
	return owner{}, false
}

// refuseSecondOwners reports an error if two resources own the same part of an object, since each would revert the other's
// changes. It reports at most one conflict per resource.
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
		if areTasks(in, n, other.resource) { // order them, so that a plan accounts for the first task's change
			in.Resources[n].Upstream = append(in.Resources[n].Upstream, model.Edge{On: other.resource, By: model.ByObject})
			continue
		}
		refused = n
		isSecondPath := other.Name != c.Name && c.Part == model.PartAttributes // reported by refuseSecondPaths
		if !isSecondPath && in.IDs[n] != in.IDs[other.resource] {              // a duplicate name is reported elsewhere
			refuseOwner(in, owner{n, c}, other, sink)
		}
	}
}

// areTasks reports whether both resources are Ansible-style tasks, which run in file order and may manage the same object.
func areTasks(in entry.Entries, a, b int) bool {
	return in.Resources[a].KeepsPlace && in.Resources[b].KeepsPlace
}

// shareDirectory reports whether directory only declares a directory that filler creates and fills, such as a mount point
// or a git checkout. That is not a conflict.
func shareDirectory(in entry.Entries, directory, filler owner) bool {
	provides := func(c model.Claim) bool { return c.Relation == model.ClaimProvides && c.Object == filler.Object }
	return in.Resources[directory.resource].IsDirectory() && directory.Part == model.PartContent &&
		filler.Part == model.PartContent &&
		slices.ContainsFunc(in.Resources[filler.resource].Objects.Claims, provides)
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
	sink.RefuseValue(subject.Problem(second.Pos, message, suggestion), in.Resources[second.resource].Origin.Values)
}

// addNeeds makes each resource depend on the resources that create the objects it needs, and orders an object's removal
// after the resources that need it. These dependencies are added before those between paths, so that they win in case of a
// cycle.
func addNeeds(in entry.Entries, sink *entry.Sink) {
	makers, homes := map[model.Object][]owner{}, map[string]int{}
	for n, c := range claims(in) {
		switch {
		case c.Kind == model.ObjectPath && c.Relation == model.ClaimProvides:
			homes[c.Name] = n
		case c.Kind != model.ObjectPath && c.Relation != model.ClaimNeeds:
			makers[c.Object] = append(makers[c.Object], owner{n, c})
		}
	}
	var edges [][2]int
	for n, c := range claims(in) {
		if c.Relation == model.ClaimNeeds && !c.IsCollective() {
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
		case maker.Relation == model.ClaimRemoves:
			edges = append(edges, [2]int{maker.resource, n})
		default:
			edges = append(edges, [2]int{n, maker.resource})
		}
	}
	return edges
}

// listProvided returns the dependencies between an object's owner and the resources that create it as a side effect (its
// providers). A declared group runs before the user that would create it, unless the group is absent. A path runs after the
// provider of that path or of a parent directory.
func listProvided(in entry.Entries, makers map[model.Object][]owner, homes map[string]int) (edges [][2]int) {
	found := map[string]int{}
	for n, c := range claims(in) {
		switch {
		case !c.IsExclusive():
		case c.Kind != model.ObjectPath:
			for _, other := range makers[c.Object] {
				if other.Relation == model.ClaimProvides {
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

// listEdited returns the resources that manage a piece of a file, such as a line, with the file's path.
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

// addFills adds a ClaimFills claim to each resource that creates undeclared files below its path.
func addFills(in entry.Entries) {
	for _, p := range in.Occupied {
		if r := &in.Resources[p.Resource]; p.Fills {
			r.Objects.Claims = append(r.Objects.Claims, model.Claim{
				Object: model.PathObject(p.Path), Relation: model.ClaimFills,
			})
		}
	}
}

// addCreates adds claims that protect the paths that commands create in a directory with `purge`. Other paths are skipped
// to save time.
func addCreates(in entry.Entries) {
	purged, found := map[string]int{}, map[string]int{}
	for n, c := range claims(in) {
		if c.Part == model.PartEntries {
			purged[c.Name] = n
		}
	}
	if len(purged) == 0 {
		return
	}
	for _, m := range append(listOutputBases(in.Resources), in.Makes...) {
		if len(m.Path) <= entry.MaxPath && findNearest(m.Path, purged, found) >= 0 {
			r := &in.Resources[m.Resource]
			r.Objects.Claims = append(r.Objects.Claims, model.Claim{
				Object: model.PathObject(m.Path), Relation: model.ClaimNeeds,
			})
		}
	}
}

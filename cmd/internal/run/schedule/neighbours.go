package schedule

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// neighbours finds the declared resources that have to do with a removal. All numbers are indexes
// of resources.
type neighbours struct {
	resources []model.Resource // the selected ones
	records   *prune.Records

	byID      map[string]int
	byClaim   map[model.Object][]int  // the owners and providers; paths also without links
	byUse     map[string][]int        // by a path of Footprint.Uses
	readers   map[int][]model.Edge    // the edges from a resource to readers, reversed
	readersOf map[string][]model.Edge // the same by the directory of that resource, or by the directory that it is
	byAfter   map[string][]int        // by a directory of Footprint.After
	inputs    []int                   // the resources that have inputs
	departing map[string]bool         // the ids of the services whose units are left behind
}

func (s *Schedule) findNeighbours() *neighbours {
	t := &neighbours{
		resources: s.Input.Selected.Resources,
		records:   s.Records,
		byID:      map[string]int{},
		byClaim:   map[model.Object][]int{},
		byUse:     map[string][]int{},
		readers:   map[int][]model.Edge{},
		readersOf: map[string][]model.Edge{},
		byAfter:   map[string][]int{},
		departing: map[string]bool{},
	}
	for _, l := range s.Records.Leftovers {
		if l.Kind == model.ObjectUnit {
			t.departing[l.ID] = true
		}
	}
	for n := range t.resources {
		r := &t.resources[n]
		if r.Off != "" {
			continue
		}
		t.byID[r.ID()] = n
		t.byID[r.AliasID()] = n
		t.addClaims(n, r)
		if prune.IsReader(r) {
			t.addReader(n, r)
		}
	}
	return t
}

func (t *neighbours) addClaims(n int, r *model.Resource) {
	for _, c := range r.Objects {
		o := c.Object
		switch o.Kind {
		case model.ObjectPath:
			o.Name = t.records.Locate(o.Name)
		case model.ObjectPackage, repositoryKind:
			o.Name = "" // any of them may replace any other
		}
		if c.Role != model.RoleNeeds {
			t.byClaim[o] = appendUnlessLast(t.byClaim[o], n)
		}
	}
	for _, dir := range r.Footprint.After {
		t.byAfter[dir] = append(t.byAfter[dir], n)
	}
	for _, name := range r.Footprint.Uses {
		located := t.records.Locate(name)
		t.byUse[located] = append(t.byUse[located], n)
	}
}

func (t *neighbours) addReader(n int, r *model.Resource) {
	if slices.ContainsFunc(r.Footprint.Reads, func(read model.ReadPath) bool { return read.By == model.ByInputs }) {
		t.inputs = append(t.inputs, n)
	}
	for _, e := range r.Upstream {
		if e.By == model.ByType {
			continue
		}
		on := &t.resources[e.On]
		back := model.Edge{On: n, Refresh: e.Refresh}
		t.readers[e.On] = append(t.readers[e.On], back)
		name := prune.FindOwnPath(on)
		if name == "" {
			continue
		}
		dir := path.Dir(t.records.Locate(name))
		if on.Footprint.Directory {
			dir = t.records.Options.Real(name)
		}
		t.readersOf[dir] = appendUnlessLast(t.readersOf[dir], back)
	}
}

// appendUnlessLast keeps a resource with several claims or edges from appearing several times in a row.
func appendUnlessLast[T comparable](list []T, v T) []T {
	if len(list) > 0 && list[len(list)-1] == v {
		return list
	}
	return append(list, v)
}

// listBelow returns the resources that own or use a path below a directory.
func (t *neighbours) listBelow(dir string) (list []int) {
	for o, owners := range t.byClaim {
		if o.Kind == model.ObjectPath && strings.HasPrefix(o.Name, dir+"/") {
			list = append(list, owners...)
		}
	}
	for name, users := range t.byUse {
		if strings.HasPrefix(name, dir+"/") {
			list = append(list, users...)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// listSubscribers returns the former subscribers of a leftover. One that the manifest no longer has
// may have been renamed: a subscriber to the same directory may take its place.
func (t *neighbours) listSubscribers(l *prune.Leftover) (list []int, notes []string) {
	if l.Part == model.PartParent {
		return nil, nil
	}
	for _, id := range l.Subscribers {
		if n, ok := t.byID[id]; ok {
			list = append(list, n)
			continue
		}
		ref, _ := model.ParseRef(id)
		known := len(list)
		for _, e := range t.listReadersBeside(l) {
			r := &t.resources[e.On]
			if e.Refresh && t.mayReplace(r, ref) && !slices.Contains(l.Subscribers, r.ID()) {
				list = append(list, e.On)
			}
		}
		if len(list) == known && ref.Type == prune.CommandType {
			notes = append(notes, "its removal does not refresh "+id+", which has left the manifest too")
		}
	}
	return list, notes
}

// mayReplace reports whether a resource may do the work of a subscriber that has left: it is new, or
// it has the same name in another instance. A service whose unit leaves has not been renamed.
func (t *neighbours) mayReplace(r *model.Resource, former model.Ref) bool {
	if r.Type != former.Type || t.departing[former.String()] {
		return false
	}
	isSibling := strings.Contains(former.Name, "#") && path.Base(former.Name) == path.Base(r.Name)
	return isSibling || !t.records.HasSucceeded(r)
}

// listReadersBeside returns the readers that depend on the directory of a leftover or on a file there.
func (t *neighbours) listReadersBeside(l *prune.Leftover) []model.Edge {
	if l.Kind != model.ObjectPath {
		return nil
	}
	return t.readersOf[path.Dir(t.records.Locate(l.Name))]
}

// listReaders returns the commands and services that must not find a leftover beside its successor.
// A file of a departing service has no readers by its directory: the file would take the service
// along, before the successor has started.
func (t *neighbours) listReaders(l *prune.Leftover, isOfService bool) (list []int) {
	if l.Part == model.PartParent {
		return nil
	}
	for _, id := range l.Dependents {
		if n, ok := t.byID[id]; ok {
			list = append(list, n)
		}
	}
	var edges []model.Edge
	if !isOfService {
		edges = t.listReadersBeside(l)
	}
	if n, ok := t.byID[l.ID]; ok {
		edges = slices.Concat(edges, t.readers[n])
	}
	for _, e := range edges {
		list = append(list, e.On)
	}
	if l.Kind == model.ObjectPath {
		list = append(list, t.listConsumers(l.Name, false)...)
	}
	// A service that moves to another account gives up the former one only when it restarts.
	if rank(l.Creation) >= rankUser {
		return slices.DeleteFunc(list, func(n int) bool { return prune.OwnsKind(&t.resources[n], model.ObjectUnit) })
	}
	return list
}

// listConsumers returns the resources whose inputs match a path, or with below something in it.
func (t *neighbours) listConsumers(name string, below bool) []int {
	matches := func(read model.ReadPath) bool {
		if read.Match != nil {
			return read.Match(name, below)
		}
		if read.By != model.ByInputs {
			return false
		}
		return disk.IsWithin(name, read.Path) || (below && disk.IsWithin(read.Path, name))
	}
	return slices.DeleteFunc(slices.Clone(t.inputs), func(n int) bool {
		return !slices.ContainsFunc(t.resources[n].Footprint.Reads, matches)
	})
}

// listReplacements returns the resources that cannot succeed while a leftover has its path or its id.
func (t *neighbours) listReplacements(l *prune.Leftover) (list []int) {
	if l.Kind != model.ObjectPath {
		for _, id := range listIDs(l) {
			list = append(list, t.byClaim[id]...)
		}
		return list
	}
	name := t.records.Locate(l.Name)
	if l.IsInTheWay {
		list = append(t.listBelow(t.records.Options.Real(l.Name)), t.byClaim[model.PathObject(name)]...)
	}
	for dir := path.Dir(name); len(dir) > 1; dir = path.Dir(dir) {
		for _, n := range t.byClaim[model.PathObject(dir)] {
			if t.resources[n].Footprint.Leaf || t.isNewCheckout(n) {
				list = append(list, n)
			}
		}
	}
	return list
}

// isNewCheckout reports whether a resource needs its directory to be empty.
func (t *neighbours) isNewCheckout(n int) bool {
	r := &t.resources[n]
	return r.Type == "git" && !slices.ContainsFunc(r.Spec.About().Paths, func(dir string) bool { return t.records.Options.Exists(dir + "/.git") })
}

// listIDs returns the ids that an account has. Its proof begins with the id, and a comma follows
// when a user has a group of its own.
func listIDs(l *prune.Leftover) (ids []model.Object) {
	for _, proof := range l.Proofs {
		id, _, hasGroup := strings.Cut(proof, ",")
		if l.Kind == model.ObjectUser {
			ids = append(ids, model.Object{Kind: "uid", Name: id})
		}
		if l.Kind == model.ObjectGroup || (l.Kind == model.ObjectUser && hasGroup) {
			ids = append(ids, model.Object{Kind: "gid", Name: id})
		}
	}
	return ids
}

// listEditors returns the new or changed resources that edit the file of a departing piece.
func (t *neighbours) listEditors(l *prune.Leftover) []int {
	return slices.DeleteFunc(slices.Clone(t.byClaim[model.PathObject(t.records.Locate(l.Name))]), func(n int) bool {
		r := &t.resources[n]
		return r.ID() != l.ID && t.records.HasSucceeded(r)
	})
}

// listFollowers returns the resources that a leftover would disturb, and that run also when its
// removal waits: packages after their sources.
func (t *neighbours) listFollowers(l *prune.Leftover) (list []int) {
	if l.Kind == repositoryKind {
		return t.byClaim[model.Object{Kind: model.ObjectPackage}]
	}
	if l.Kind != model.ObjectPath {
		return nil
	}
	for dir := l.Name; len(dir) > 1; dir = path.Dir(dir) {
		list = append(list, t.byAfter[dir]...)
	}
	return list
}

// listSuccessors returns the resources that may take the place of a leftover.
func (t *neighbours) listSuccessors(l *prune.Leftover) (list []int) {
	if n, ok := t.byID[l.ID]; ok {
		list = append(list, n)
	}
	if l.Kind == model.ObjectPath {
		return list
	}
	return append(list, t.byClaim[model.Object{Kind: l.Kind}]...)
}

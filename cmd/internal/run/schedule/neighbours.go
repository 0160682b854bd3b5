package schedule

import (
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/disk"
)

// neighbours indexes the declared resources to find those that a removal affects. All ints are resource indexes. A reader
// is a command or service, which may read any file next to those it depends on.
type neighbours struct {
	resources []model.Resource // the selected resources
	records   *prune.Records

	byID             map[string]int
	byClaim          map[model.Object][]int  // resources that own or provide an object; symlinks in paths are resolved
	byUse            map[string][]int        // by path in Objects.Uses
	readers          map[int][]model.Edge    // for each resource, the commands and services that depend on it
	readersOf        map[string][]model.Edge // for each directory, the commands and services that depend on it or a file in it
	byAfter          map[string][]int        // by directory in Pruning.After
	inputs           []int                   // resources with `inputs`
	orphanedServices map[string]bool         // ids of services whose units are orphaned
}

func (s *Schedule) findNeighbours() *neighbours {
	t := &neighbours{
		resources:        s.Input.Selected.Resources,
		records:          s.Records,
		byID:             map[string]int{},
		byClaim:          map[model.Object][]int{},
		byUse:            map[string][]int{},
		readers:          map[int][]model.Edge{},
		readersOf:        map[string][]model.Edge{},
		byAfter:          map[string][]int{},
		orphanedServices: map[string]bool{},
	}
	for _, l := range s.Records.Leftovers {
		if l.Kind == model.ObjectUnit {
			t.orphanedServices[l.ID] = true
		}
	}
	for n := range t.resources {
		r := &t.resources[n]
		if r.Off != nil {
			continue
		}
		t.byID[r.ID()] = n
		t.byID[r.AliasID()] = n
		t.addClaims(n, r)
		if prune.IsCommandOrService(r) {
			t.addReader(n, r)
		}
	}
	return t
}

func (t *neighbours) addClaims(n int, r *model.Resource) {
	for _, c := range r.Objects.Claims {
		o := c.Object
		switch o.Kind {
		case model.ObjectPath:
			o.Name = t.records.ResolveCached(o.Name)
		case model.ObjectPackage, repositoryKind:
			o.Name = "" // any package may replace any other; likewise repositories
		}
		if c.Relation != model.ClaimNeeds {
			t.byClaim[o] = appendUnlessLast(t.byClaim[o], n)
		}
	}
	for _, dir := range r.Prune.After {
		t.byAfter[dir] = append(t.byAfter[dir], n)
	}
	for _, name := range r.Objects.Uses {
		located := t.records.ResolveCached(name)
		t.byUse[located] = append(t.byUse[located], n)
	}
}

func (t *neighbours) addReader(n int, r *model.Resource) {
	if slices.ContainsFunc(r.Objects.Reads, func(read model.ReadPath) bool { return read.By == model.ByInputs }) {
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
		dir := path.Dir(t.records.ResolveCached(name))
		if on.IsDirectory() {
			dir = t.records.Options.EvalSymlinks(name)
		}
		t.readersOf[dir] = appendUnlessLast(t.readersOf[dir], back)
	}
}

// appendUnlessLast appends v unless it is already the last element.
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

// listSubscribers returns the resources that subscribed to orphan l. A subscriber that is no longer declared may have been
// renamed, so a subscriber to the same directory can take its place.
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

// mayReplace reports whether r may be the undeclared subscriber former under a new name: r is new, or has the same name in
// another role instance. A service whose unit is orphaned was not renamed.
func (t *neighbours) mayReplace(r *model.Resource, former model.Ref) bool {
	if r.Type != former.Type || t.orphanedServices[former.String()] {
		return false
	}
	isSibling := strings.Contains(former.Name, "#") && path.Base(former.Name) == path.Base(r.Name)
	return isSibling || !t.records.HasSucceeded(r)
}

// listReadersBeside returns the commands and services that depend on orphan l's directory or on a file in it.
func (t *neighbours) listReadersBeside(l *prune.Leftover) []model.Edge {
	if l.Kind != model.ObjectPath {
		return nil
	}
	return t.readersOf[path.Dir(t.records.ResolveCached(l.Name))]
}

// listReaders returns the commands and services that must run after orphan l is removed, so that they do not read both the
// old file and its successor. If l belongs to a removed service, sharing its directory does not count: removing l early
// would remove that service before its successor starts.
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
	// A service that switches to another account releases the old account only when it restarts.
	if rank(l.Creation) >= rankUser {
		return slices.DeleteFunc(list, func(n int) bool { return prune.OwnsKind(&t.resources[n], model.ObjectUnit) })
	}
	return list
}

// listConsumers returns the resources whose `inputs` match the path name or, if below is set, a path inside it.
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
		return !slices.ContainsFunc(t.resources[n].Objects.Reads, matches)
	})
}

// listReplacements returns the resources that cannot succeed while orphan l occupies their path, uid or gid.
func (t *neighbours) listReplacements(l *prune.Leftover) (list []int) {
	if l.Kind != model.ObjectPath {
		for _, id := range listIDs(l) {
			list = append(list, t.byClaim[id]...)
		}
		return list
	}
	name := t.records.ResolveCached(l.Name)
	if l.IsInTheWay {
		list = append(t.listBelow(t.records.Options.EvalSymlinks(l.Name)), t.byClaim[model.PathObject(name)]...)
	}
	for dir := path.Dir(name); len(dir) > 1; dir = path.Dir(dir) {
		for _, n := range t.byClaim[model.PathObject(dir)] {
			if t.resources[n].IsLeaf() || t.isNewCheckout(n) {
				list = append(list, n)
			}
		}
	}
	return list
}

// isNewCheckout reports whether resource n is a git checkout that is not cloned yet, and so needs an empty directory.
func (t *neighbours) isNewCheckout(n int) bool {
	r := &t.resources[n]
	return r.Type == "git" && !slices.ContainsFunc(r.Spec.About().Paths, func(dir string) bool { return t.records.Options.Exists(dir + "/.git") })
}

// listIDs returns the uid and gid of an orphaned user or group. An account's fingerprint starts with the id, followed by a
// comma if the user has its own group.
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

// listEditors returns the new or changed resources that edit the file containing l, an orphaned line or block.
func (t *neighbours) listEditors(l *prune.Leftover) []int {
	return slices.DeleteFunc(slices.Clone(t.byClaim[model.PathObject(t.records.ResolveCached(l.Name))]), func(n int) bool {
		r := &t.resources[n]
		return r.ID() != l.ID && t.records.HasSucceeded(r)
	})
}

// listFollowers returns the resources that should run after orphan l is removed, but also run if the removal is delayed:
// packages, after a package repository.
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

// listSuccessors returns the resources that may take over the job of orphan l.
func (t *neighbours) listSuccessors(l *prune.Leftover) (list []int) {
	if n, ok := t.byID[l.ID]; ok {
		list = append(list, n)
	}
	if l.Kind == model.ObjectPath {
		return list
	}
	return append(list, t.byClaim[model.Object{Kind: l.Kind}]...)
}

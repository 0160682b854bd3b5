package schedule

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
	"github.com/settle-cm/settle/model/packages"
	"github.com/settle-cm/settle/model/program"
)

// Removal is the removal of a leftover, or the purge of a directory. Numbers are indexes of nodes.
type Removal struct {
	Index int
	Of    *prune.Leftover // nil for a purge
	Dir   int             // of a purge: its directory

	Before       []*Removal // go first
	Covered      []*Removal // of a purge: those of the leftovers in its directory
	Successors   []int      // resources that may do what the object did
	Replacements []int      // resources that need its path or its id, or edit its file
	Early        Reason     // why it goes before a declared resource
	IsFollowed   bool       // a declared resource comes after it

	// Closes is set for the step that ends the logins of the account Of. It comes after all removals, and waits for none.
	Closes bool
	Twin   int // a declared resource that may have the object in another spelling, or -1

	Spellings []string // the other names of its path, under which a plan foresees the removal too
	Notes     []string // for its result

	covers   []*prune.Leftover // of a purge: those in its directory, also without a removal
	isSource bool              // the object is a source of packages, and goes before them
}

// RemovalAt returns the removal with an index, or nil for a declared resource.
func (s *Schedule) RemovalAt(n int) *Removal {
	if n < len(s.Input.Selected.Resources) {
		return nil
	}
	return s.Removals[n-len(s.Input.Selected.Resources)]
}

// RemovalOf returns the removal of a leftover, or nil when this pass has none.
func (s *Schedule) RemovalOf(l *prune.Leftover) *Removal { return s.removalOf[l] }

// Purges reports whether a resource is a directory with a purge, or that purge.
func Purges(r *model.Resource) bool { return r.Footprint.Purge != nil && r.Off == "" }

var repositoryKind = packages.Repository("").Kind

// The order of removals that do not depend on each other. The objects of other kinds go first: the
// program that removes one may need a service or a package.
const (
	rankOther = iota
	rankUnit
	rankPiece
	rankFile
	rankPackage
	rankRepository
	rankDirectory
	rankUser
	rankAccess // of an account that has stayed
	rankGroup
)

var ranks = map[string]int{
	model.ObjectUnit: rankUnit, model.ObjectPackage: rankPackage, repositoryKind: rankRepository,
	model.ObjectMembership: rankAccess, model.ObjectKeys: rankAccess, model.ObjectUser: rankUser, model.ObjectGroup: rankGroup,
}

func rank(c *model.Creation) int {
	switch {
	case c.Kind != model.ObjectPath:
		return ranks[c.Kind]
	case model.IsPiece(c.Part):
		return rankPiece
	case slices.Contains(c.Proofs, model.ProofOfDirectory):
		return rankDirectory
	}
	return rankFile
}

// listRemovable returns the leftovers that get a removal, by rank, and the youngest first.
func (s *Schedule) listRemovable() []*prune.Leftover {
	var byRank [rankGroup + 1][]*prune.Leftover
	for _, l := range slices.Backward(s.Records.Leftovers) {
		if s.Records.Options.Prune && !l.Stay.IsSet() {
			at := rank(l.Creation)
			byRank[at] = append(byRank[at], l)
		}
	}
	slices.SortStableFunc(byRank[rankDirectory], func(a, b *prune.Leftover) int {
		return cmp.Compare(strings.Count(s.Records.Locate(b.Name), "/"), strings.Count(s.Records.Locate(a.Name), "/"))
	})
	return slices.Concat(byRank[:]...)
}

// HasProgram reports whether the object of a leftover is none of the kinds that settle removes itself.
func HasProgram(l *prune.Leftover) bool { return rank(l.Creation) == rankOther }

// FindHostname returns the resource that names the machine, or nil.
func FindHostname(m *model.Manifest) *model.Resource {
	for i := range m.Resources {
		r := &m.Resources[i]
		if r.Type == "hostname" && RunsProgram(r) {
			return r
		}
	}
	return nil
}

// RunsProgram reports whether a resource is the program of a type, and neither off nor waiting for a fact.
func RunsProgram(r *model.Resource) bool {
	_, waits := r.Spec.(*model.Waiting)
	return !waits && slices.ContainsFunc(r.Objects, func(c model.Claim) bool { return c.Kind == program.KindOf(r.Type) && ranks[c.Kind] == rankOther })
}

// listPurged returns the directories that have a purge.
func (s *Schedule) listPurged() (dirs []int) {
	for n := range s.Input.Selected.Resources {
		if Purges(&s.Input.Selected.Resources[n]) {
			dirs = append(dirs, n)
		}
	}
	return dirs
}

// addRemovals appends the removals and the purges to the resources of the pass.
func (s *Schedule) addRemovals() {
	list, leavers, dirs := s.listRemovable(), s.listLeavers(), s.listPurged()
	if len(list)+len(leavers)+len(dirs) == 0 {
		return
	}
	m, taken := new(*s.Input.Selected), s.Input.Selected.ListIDs()
	m.Resources = slices.Grow(slices.Clip(m.Resources), len(list)+len(dirs))
	s.Manifest, s.removalOf = m, map[*prune.Leftover]*Removal{}
	add := func(kind Kind, r *Removal, resource model.Resource) {
		r.Index, resource.Pos, resource.Removal = len(m.Resources), model.Pos{File: m.Path}, true
		m.Resources, s.Removals, s.Nodes = append(m.Resources, resource), append(s.Removals, r), append(s.Nodes, Node{Kind: kind, Ref: resource.Ref})
	}
	for _, l := range list {
		taken[l.ID] = taken[l.ID] || prune.IsAccess(l.Creation) // the bare id would say that the account goes
		s.removalOf[l] = &Removal{Of: l, Twin: s.findTwin(l)}
		add(KindRemoval, s.removalOf[l], model.Resource{Ref: nameRemoval(l.ID, describeDetail(l), taken), Tries: 1, Spec: l.Spec})
	}
	for _, l := range leavers {
		ref, _ := model.ParseRef(l.ID)
		ref.Name += " (login)"
		add(KindClosing, &Removal{Of: l.Leftover, Closes: true}, model.Resource{Ref: nameRemoval(ref.String(), l.Name, taken), Tries: 1, Spec: l.closing})
		s.closings++
	}
	for _, n := range dirs {
		dir := &s.Input.Selected.Resources[n]
		add(KindPurge, &Removal{Dir: n}, model.Resource{
			Ref: nameRemoval(dir.ID(), "purge", taken), Spec: dir.Footprint.Purge, Footprint: model.Footprint{Purge: dir.Footprint.Purge},
			Upstream: []model.Edge{{On: n, By: model.ByObject}}, Subscribers: slices.Clone(dir.Subscribers),
			Tries: dir.Tries, TrySleep: dir.TrySleep, IgnoreFailure: dir.IgnoreFailure, Sensitive: dir.Sensitive,
		})
	}
	for i, before := range orderRemovals(s.locateAll(list)) {
		for _, on := range before {
			s.Removals[i].Before = append(s.Removals[i].Before, s.Removals[on])
		}
	}
	s.place()
	for i, l := range list {
		if l.Kind == model.ObjectPath {
			s.Removals[i].Spellings = s.Records.ListSpellings(l.Name)
		}
	}
}

// locateAll returns the records of leftovers with their paths without links.
func (s *Schedule) locateAll(list []*prune.Leftover) []model.Creation {
	located := make([]model.Creation, len(list))
	for i, l := range list {
		located[i] = *l.Creation
		if l.Kind == model.ObjectPath {
			located[i].Name = s.Records.Locate(l.Name)
		}
	}
	return located
}

// ListReported returns the resources of Manifest that a report has. A purge is a part of its directory there.
func (s *Schedule) ListReported() []model.Resource {
	return s.Manifest.Resources[:len(s.Input.Selected.Resources)+len(s.removalOf)+s.closings]
}

// ListRemovalIDs returns the id of the removal of a leftover or, if this pass has none, those that it may have in another.
func (s *Schedule) ListRemovalIDs(l *prune.Leftover) []string {
	if r := s.RemovalOf(l); r != nil {
		return []string{s.Manifest.Resources[r.Index].ID()}
	}
	return []string{l.ID, nameRemoval(l.ID, describeDetail(l), map[string]bool{l.ID: true}).String()}
}

// describeDetail returns the word that tells the removal of a leftover from its former resource.
func describeDetail(l *prune.Leftover) string {
	ref, _ := model.ParseRef(l.ID)
	switch {
	case l.Kind == model.ObjectKeys:
		return "keys"
	case l.Kind == model.ObjectMembership:
		_, group, _ := strings.Cut(l.Name, " ")
		return group
	case l.Kind == model.ObjectUnit && l.Part != model.Whole:
		return l.Part
	case path.Base(l.Name) == path.Base(ref.Name) || model.IsPiece(l.Part):
		return "former"
	case !path.IsAbs(l.Name): // such as a rule for 10.0.0.0/8
		return l.Name
	}
	return path.Base(l.Name)
}

// nameRemoval returns the reference of a resource, with a detail where that is taken.
func nameRemoval(id, detail string, taken map[string]bool) model.Ref {
	ref, _ := model.ParseRef(id)
	name := ref.Name
	for n := 1; taken[ref.String()]; n++ {
		if ref.Name = fmt.Sprintf("%s (%s)", name, detail); n > 1 {
			ref.Name = fmt.Sprintf("%s (%s, %d)", name, detail, n)
		}
	}
	taken[ref.String()] = true
	return ref
}

// orderRemovals returns for each removal those that go before it: the removals of resources that depended
// on its own, and those of paths below it. Records of different runs may contradict each other,
// and then the order of the list decides.
func orderRemovals(list []model.Creation) [][]int {
	before := make([][]int, len(list))
	first, last, paths := map[string]int{}, map[string]int{}, map[string]int{}
	for i, l := range list {
		if l.Kind == model.ObjectPath && !model.IsPiece(l.Part) {
			paths[l.Name] = i
		}
		if l.Part == model.PartParent || prune.IsAccess(&l) { // other resources may have used a parent too, and access waits for nothing
			continue
		}
		if previous, ok := last[l.ID]; ok {
			before[i] = append(before[i], previous)
		} else {
			first[l.ID] = i
		}
		last[l.ID] = i
	}
	for i, l := range list {
		for _, id := range l.After {
			if later, ok := first[id]; ok && l.Part != model.PartParent && !prune.IsAccess(&l) {
				before[later] = append(before[later], last[l.ID])
			}
		}
		if later := findEnclosing(&l, paths); later >= 0 {
			before[later] = append(before[later], i)
		}
	}
	component, _ := graph.Components(before)
	for i := range before {
		slices.Sort(before[i])
		before[i] = slices.DeleteFunc(slices.Compact(before[i]), func(on int) bool { return on >= i && component[on] == component[i] })
	}
	return before
}

// findEnclosing returns the removal of the file of a piece, or of the nearest directory above a
// path. It returns -1 without one.
func findEnclosing(l *model.Creation, paths map[string]int) int {
	name := l.Name
	if !model.IsPiece(l.Part) {
		name = path.Dir(name)
	}
	for ; l.Kind == model.ObjectPath && len(name) > 1; name = path.Dir(name) {
		if at, ok := paths[name]; ok {
			return at
		}
	}
	return -1
}

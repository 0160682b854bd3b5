package prune

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
)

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
	rankGroup
)

var ranks = map[string]int{
	model.ObjectUnit: rankUnit, model.ObjectPackage: rankPackage, repositoryKind: rankRepository,
	model.ObjectUser: rankUser, model.ObjectGroup: rankGroup,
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

// listRemovable returns the leftovers that get a step, by rank, and the youngest first.
func (p *Run) listRemovable() []*leftover {
	var byRank [rankGroup + 1][]*leftover
	for _, l := range slices.Backward(p.left) {
		if p.Prune && l.kept == "" {
			at := rank(l.Creation)
			byRank[at] = append(byRank[at], l)
		}
	}
	slices.SortStableFunc(byRank[rankDirectory], func(a, b *leftover) int {
		return cmp.Compare(strings.Count(p.locate(b.Name), "/"), strings.Count(p.locate(a.Name), "/"))
	})
	return slices.Concat(byRank[:]...)
}

// addSteps appends the removals to the resources of the run: first those of leftovers, and then
// the purges, which only the walk sees.
func (p *Run) addSteps() {
	list := p.listRemovable()
	var dirs []int
	for i := range p.Selected.Resources {
		if r := &p.Selected.Resources[i]; r.Footprint.Purge != nil && r.Off == "" {
			dirs = append(dirs, i)
		}
	}
	if len(list)+len(dirs) == 0 {
		return
	}
	m, taken := *p.Selected, p.Selected.ListIDs()
	m.Resources = slices.Grow(slices.Clip(m.Resources), len(list)+len(dirs))
	add := func(s *step, ref model.Ref) {
		s.run, s.index, p.steps = p, len(m.Resources), append(p.steps, s)
		m.Resources = append(m.Resources, model.Resource{Ref: ref, Pos: model.Pos{File: m.Path}, Tries: 1, Removal: true, Spec: s})
	}
	for _, l := range list {
		l.step = len(m.Resources)
		add(&step{Spec: l.spec, of: l}, nameStep(l.ID, describeDetail(l), taken))
	}
	for _, n := range dirs {
		dir := m.Resources[n]
		add(&step{Spec: dir.Footprint.Purge, dir: n}, nameStep(dir.ID(), "purge", taken))
		r := &m.Resources[len(m.Resources)-1]
		r.Upstream, r.Tries, r.TrySleep = []model.Edge{{On: n, By: model.ByObject}}, dir.Tries, dir.TrySleep
		r.Footprint.Purge = dir.Footprint.Purge
		r.IgnoreFailure, r.Sensitive, r.Subscribers = dir.IgnoreFailure, dir.Sensitive, slices.Clone(dir.Subscribers)
	}
	for i, before := range orderSteps(p.locateAll(list)) {
		for _, on := range before {
			p.steps[i].before = append(p.steps[i].before, p.steps[on])
		}
	}
	p.placed, p.walked = &m, &m
	p.place(&m)
	for i, l := range list {
		if l.Kind == model.ObjectPath {
			p.steps[i].spellings = p.listSpellings(l.Name)
		}
	}
	p.Manifest = cutResources(&m, len(m.Resources)-len(dirs))
}

// locateAll returns the leftovers with their paths without links.
func (p *Run) locateAll(list []*leftover) []*leftover {
	located := slices.Clone(list)
	for i, l := range list {
		if l.Kind == model.ObjectPath {
			located[i] = &leftover{Creation: new(*l.Creation)}
			located[i].Name = p.locate(l.Name)
		}
	}
	return located
}

// cutResources returns a manifest with only the first n resources.
func cutResources(m *model.Manifest, n int) *model.Manifest {
	if n == len(m.Resources) {
		return m
	}
	short := *m
	short.Resources = slices.Clone(m.Resources[:n])
	short.Order = slices.DeleteFunc(slices.Clone(m.Order), func(at int) bool { return at >= n })
	isCut := func(e model.Edge) bool { return e.On >= n }
	for i := range short.Resources {
		if r := &short.Resources[i]; slices.ContainsFunc(r.Upstream, isCut) {
			r.Upstream = slices.DeleteFunc(slices.Clone(r.Upstream), isCut)
		}
	}
	return &short
}

// describeDetail returns the word that tells the step of a leftover from its former resource.
func describeDetail(l *leftover) string {
	ref, _ := model.ParseRef(l.ID)
	switch {
	case l.Kind == model.ObjectUnit && l.Part != model.Whole:
		return l.Part
	case path.Base(l.Name) == path.Base(ref.Name) || model.IsPiece(l.Part):
		return "former"
	}
	return path.Base(l.Name)
}

// nameStep returns the reference of a resource, with a detail where that is taken.
func nameStep(id, detail string, taken map[string]bool) model.Ref {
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

// orderSteps returns for each step those that go before it: the steps of resources that depended
// on its own, and those of paths below it. Records of different runs may contradict each other,
// and then the order of the list decides.
func orderSteps(steps []*leftover) [][]int {
	before := make([][]int, len(steps))
	first, last, paths := map[string]int{}, map[string]int{}, map[string]int{}
	for i, l := range steps {
		if l.Kind == model.ObjectPath && !model.IsPiece(l.Part) {
			paths[l.Name] = i
		}
		if l.Part == model.PartParent { // other resources may have used it too
			continue
		}
		if previous, ok := last[l.ID]; ok {
			before[i] = append(before[i], previous)
		} else {
			first[l.ID] = i
		}
		last[l.ID] = i
	}
	for i, l := range steps {
		for _, id := range l.After {
			if later, ok := first[id]; ok && l.Part != model.PartParent {
				before[later] = append(before[later], last[l.ID])
			}
		}
		if later := findEnclosing(l, paths); later >= 0 {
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

// findEnclosing returns the step of the file of a piece, or of the nearest directory above a
// path. It returns -1 without one.
func findEnclosing(l *leftover, paths map[string]int) int {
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

package schedule

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/settle-cm/settle/cmd/internal/run/prune"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/graph"
	"github.com/settle-cm/settle/model/packages"
)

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
	model.ObjectUnit:       rankUnit,
	model.ObjectPackage:    rankPackage,
	repositoryKind:         rankRepository,
	model.ObjectUser:       rankUser,
	model.ObjectMembership: rankAccess,
	model.ObjectKeys:       rankAccess,
	model.ObjectGroup:      rankGroup,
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
	depth := func(l *prune.Leftover) int { return strings.Count(s.Records.Locate(l.Name), "/") }
	deepestFirst := func(a, b *prune.Leftover) int { return cmp.Compare(depth(b), depth(a)) }
	slices.SortStableFunc(byRank[rankDirectory], deepestFirst)
	return slices.Concat(byRank[:]...)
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
		if !followsItsResource(&l) {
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
			if later, ok := first[id]; ok && followsItsResource(&l) {
				before[later] = append(before[later], last[l.ID])
			}
		}
		if later := findEnclosing(&l, paths); later >= 0 {
			before[later] = append(before[later], i)
		}
	}
	breakLoops(before)
	return before
}

// followsItsResource reports whether the edges of its resource order the removal of an object. Other resources
// may have used a parent too, and access waits for nothing.
func followsItsResource(c *model.Creation) bool {
	return c.Part != model.PartParent && !prune.IsAccess(c)
}

// breakLoops sorts each list of orderRemovals. Within a loop, a removal keeps only those that are earlier in the list.
func breakLoops(before [][]int) {
	component, _ := graph.Components(before)
	for i := range before {
		slices.Sort(before[i])
		closesLoop := func(on int) bool { return on >= i && component[on] == component[i] }
		before[i] = slices.DeleteFunc(slices.Compact(before[i]), closesLoop)
	}
}

// findEnclosing returns the removal of the file of a piece, or of the nearest directory above a
// path. It returns -1 without one.
func findEnclosing(l *model.Creation, paths map[string]int) int {
	if l.Kind != model.ObjectPath {
		return -1
	}
	name := l.Name
	if !model.IsPiece(l.Part) {
		name = path.Dir(name)
	}
	for ; len(name) > 1; name = path.Dir(name) {
		if at, ok := paths[name]; ok {
			return at
		}
	}
	return -1
}

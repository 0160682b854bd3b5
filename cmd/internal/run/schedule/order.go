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

// Ranks order removals that do not depend on each other. Objects of script-implemented types (rankOther) go first, because
// the script may need a service or a package.
const (
	rankOther = iota
	rankUnit
	rankPiece
	rankFile
	rankPackage
	rankRepository
	rankDirectory
	rankUser
	rankAccess // group memberships and ssh keys of an account that is kept
	rankGroup
)

var ranks = map[string]int{
	model.ObjectUnit:       rankUnit,
	model.ObjectPackage:    rankPackage,
	repositoryKind:         rankRepository,
	model.ObjectUser:       rankUser,
	model.ObjectMembership: rankAccess,
	model.ObjectKeys:       rankAccess,
	model.ObjectPassword:   rankAccess,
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

// listRemovable returns the orphans to remove, sorted by rank and then newest first.
func (s *Schedule) listRemovable() []*prune.Leftover {
	var byRank [rankGroup + 1][]*prune.Leftover
	for _, l := range slices.Backward(s.Records.Leftovers) {
		if s.Records.Prunes(l) && !l.Stay.IsSet() {
			at := rank(l.Creation)
			byRank[at] = append(byRank[at], l)
		}
	}
	depth := func(l *prune.Leftover) int { return strings.Count(s.Records.ResolveCached(l.Name), "/") }
	deepestFirst := func(a, b *prune.Leftover) int { return cmp.Compare(depth(b), depth(a)) }
	slices.SortStableFunc(byRank[rankDirectory], deepestFirst)
	return slices.Concat(byRank[:]...)
}

// locateAll returns the orphans' ownership records, with symlinks in their paths resolved.
func (s *Schedule) locateAll(list []*prune.Leftover) []model.Creation {
	located := make([]model.Creation, len(list))
	for i, l := range list {
		located[i] = *l.Creation
		if l.Kind == model.ObjectPath {
			located[i].Name = s.Records.ResolveCached(l.Name)
		}
	}
	return located
}

// orderRemovals returns, for each removal, the removals that must run first: those of its resource's dependents, and those
// of paths below it. If records from different runs form a cycle, the order of list decides.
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

// followsItsResource reports whether the removal of c is ordered by its resource's dependencies. Parent directories are
// not, because other resources may have used them too. Memberships and ssh keys are not, because revoking access must not
// wait.
func followsItsResource(c *model.Creation) bool {
	return c.Part != model.PartParent && !prune.IsAccess(c)
}

// breakLoops sorts each list in before and breaks cycles: within a cycle, a removal waits only for removals with a lower
// index.
func breakLoops(before [][]int) {
	component, _ := graph.Components(before)
	for i := range before {
		slices.Sort(before[i])
		closesLoop := func(on int) bool { return on >= i && component[on] == component[i] }
		before[i] = slices.DeleteFunc(slices.Compact(before[i]), closesLoop)
	}
}

// findEnclosing returns the index of the removal that encloses l: the file for a line or block, otherwise the nearest
// parent directory. It returns -1 if there is none.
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

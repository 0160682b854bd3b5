package lower

import (
	"fmt"
	"maps"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
)

// A joined list is one value, which is applied whichever declaration lets the resource act. So an
// item must not get past the guard or the requirement of the instances that give it.

// addition is what one declaration adds to a list of a shared resource or instance.
type addition struct {
	list
	ways [][]*use // that lead to the declaration

	// of an instance
	use       *use
	values    []any
	isUnknown bool
}

// noteAddition notes what a declaration of an instance adds to a variable, if anything, in the order of the manifest.
func (l *lowering) noteAddition(in *instance, u *use, variable folders.Variable) {
	name := variable.Name
	g, isGiven := u.given[name]
	if !variable.Adds || !isGiven && !variable.Demand {
		return
	}
	v, _, isKnown := l.env.Value(u.scope, name)
	a := addition{list: list{pos: u.Pos, by: u.Declaration, in: u.in}, use: u, isUnknown: !isKnown}
	if isGiven {
		a.pos, a.isExact = g.pos(), variable.ExactIf != "" && l.listGiven(u, variable).isExact
	}
	a.values, _ = v.([]any)
	for _, item := range a.values {
		a.items = append(a.items, show(item))
	}
	at, _ := slices.BinarySearchFunc(in.added[name], u.locate(), func(other addition, place []int) int { return slices.Compare(other.use.locate(), place) })
	in.added = entry.Put(in.added, name, slices.Insert(in.added[name], at, a))
}

// locate returns a key that sorts declarations as the manifest has them, with the parts of an instance
// at its first declaration. Instances are opened in another order: type by type.
func (u *use) locate() []int {
	if u.in == nil {
		return []int{u.Serial}
	}
	if u.in.place == nil {
		for _, outer := range u.in.uses {
			if place := outer.locate(); u.in.place == nil || slices.Compare(place, u.in.place) < 0 {
				u.in.place = place
			}
		}
	}
	return append(slices.Clip(u.in.place), u.Serial)
}

func joinValues(additions []addition) []any {
	var rest []any
	for _, a := range additions[1:] {
		rest = append(rest, a.values...)
	}
	return joinItems(additions[0].values, rest, show)
}

// listWays returns the ways that lead to these declarations, and end with them.
func listWays(uses ...*use) (ways [][]*use) {
	for _, u := range uses {
		if u.in == nil {
			ways = append(ways, []*use{u})
			continue
		}
		for _, way := range listWays(u.in.uses...) {
			ways = append(ways, append(way, u))
		}
	}
	return ways
}

// checkAdditions refuses the lists that are joined with items that depend on a guard.
func (l *lowering) checkAdditions() {
	if l.sink.Budget.IsExhausted() { // collect has paid for the ways
		return
	}
	for _, in := range l.all {
		if in.added == nil {
			continue
		}
		for _, additions := range in.added {
			for i := range additions {
				additions[i].ways = listWays(additions[i].use)
			}
		}
		in.ways = listWays(in.uses...)
		l.refuseGuarded(in.id, in.added, in.ways)
	}
	for _, r := range l.resources {
		if r.added != nil {
			l.refuseGuarded(r.Ref.String(), r.added, r.ways)
		}
	}
}

func (l *lowering) refuseGuarded(id string, added map[string][]addition, ways [][]*use) {
	hasGuard := func(u *use) bool { return u.Get("onlyif") != nil || u.Get("unless") != nil }
	for _, name := range slices.Sorted(maps.Keys(added)) {
		additions := added[name]
		differs := func(a addition) bool { return !slices.Equal(a.listDistinct(), additions[0].listDistinct()) }
		if !slices.ContainsFunc(additions, differs) || slices.ContainsFunc(additions, func(a addition) bool { return a.isUnknown }) {
			continue
		}
		if found := findConditional(additions, ways, hasGuard); found != nil {
			a, u := found[0].addition, found[0].on
			message := fmt.Sprintf("the list at %s adds items even if the guard of %s says no", l.describePlace(a.pos, a.by, a.in), u.id)
			l.refuse(u.Pos, id, name, message, "use when in place of onlyif and unless, or give the same list in all places")
		}
	}
}

func (a addition) listDistinct() []string {
	return slices.Compact(slices.Sorted(slices.Values(a.items)))
}

// conditional is an addition with an item that depends on the condition of an instance.
type conditional struct {
	addition
	on *use
}

// findConditional returns the additions with an item that only instances with a condition give. A
// condition that all ways have does not count, and neither does an item that all ways give.
func findConditional(additions []addition, ways [][]*use, hasCondition func(*use) bool) (found []conditional) {
	passing := map[*use]int{} // the number of ways through a declaration with a condition
	for _, way := range ways {
		for _, u := range way {
			if hasCondition(u) {
				passing[u]++
			}
		}
	}
	counts := func(u *use) bool { return passing[u] > 0 && passing[u] < len(ways) }
	isOpen := func(way []*use) bool { return !slices.ContainsFunc(way, counts) }
	giving := map[string]int{} // the number of ways that give an item; an open one stands for all
	for _, a := range additions {
		weight := len(a.ways)
		if slices.ContainsFunc(a.ways, isOpen) {
			weight = len(ways)
		}
		for _, item := range a.listDistinct() {
			giving[item] += weight
		}
	}
	for _, a := range additions {
		if !slices.ContainsFunc(a.items, func(item string) bool { return giving[item] < len(ways) }) {
			continue
		}
		for _, u := range slices.Concat(a.ways...) {
			if counts(u) {
				found = append(found, conditional{a, u})
			}
		}
	}
	return found
}

// listRequiredByItems returns the ids of the resources that the items of these lists have to wait for.
func (k *linker) listRequiredByItems(added map[string][]addition, ways [][]*use) (ids []string) {
	for _, additions := range added {
		additions = slices.Clone(additions)
		for i, a := range additions {
			if a.isExact { // it takes the other items away, which has to wait too
				additions[i].items = append(slices.Clip(a.items), "\x00exact")
			}
		}
		for _, c := range findConditional(additions, ways, func(u *use) bool { return k.requires[u.instance.id] != nil }) {
			ids = append(ids, k.requires[c.on.instance.id]...)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

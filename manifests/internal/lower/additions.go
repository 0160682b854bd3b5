package lower

import (
	"fmt"
	"maps"
	"slices"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/folders"
)

// Additive lists from several declarations are joined into one value, which is applied whenever any declaration lets the
// resource run. This file keeps an item from bypassing the guards or dependencies of the instance that added it.

// addition is the items that one declaration adds to a list property of a shared resource or instance.
type addition struct {
	list
	ways [][]*use // the instance chains that lead to the declaration

	// These fields are set only if the list belongs to an instance.
	use       *use
	values    []any
	isUnknown bool
}

// noteAddition records the items that u adds to an additive list of the instance, in manifest order.
func (l *lowering) noteAddition(in *instance, u *use, variable folders.Variable) {
	name := variable.Name
	g, isGiven := u.given[name]
	if !variable.Adds || !isGiven && !variable.Demand {
		return
	}
	v, _, isKnown := l.env.Value(u.scope, name)
	a := addition{pos: u.Pos, by: u.Declaration, in: u.in, use: u, isUnknown: !isKnown}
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

// locate returns a key that sorts declarations in manifest order, with an instance's contents at its first declaration. It
// is needed because instances are expanded type by type.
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

// listWays returns each chain of nested instance declarations that ends in one of uses.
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

// checkAdditions validates lists to which several role instances add items. It rejects an item that comes only from
// instances with `onlyif` or `unless`, because the merged list would apply the item without that guard.
func (l *lowering) checkAdditions() {
	if l.sink.Budget.IsExhausted() { // collect has already charged the budget for the instance chains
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

// conditional is an addition with an item that depends on an enclosing instance's condition.
type conditional struct {
	addition
	on *use
}

// findConditional returns the additions with an item that only conditional instances contribute. It ignores conditions and
// items that are common to all instance chains in ways.
func findConditional(additions []addition, ways [][]*use, hasCondition func(*use) bool) (found []conditional) {
	passing := map[*use]int{} // number of instance chains through each conditional declaration
	for _, way := range ways {
		for _, u := range way {
			if hasCondition(u) {
				passing[u]++
			}
		}
	}
	counts := func(u *use) bool { return passing[u] > 0 && passing[u] < len(ways) }
	isOpen := func(way []*use) bool { return !slices.ContainsFunc(way, counts) }
	giving := map[string]int{} // number of chains that add each item; an unconditional chain counts as all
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

// listRequiredByItems returns the ids of the resources that are required by the instances that add items to these lists.
func (k *linker) listRequiredByItems(added map[string][]addition, ways [][]*use) (ids []string) {
	for _, additions := range added {
		additions = slices.Clone(additions)
		for i, a := range additions {
			if a.isExact { // an exact list removes other items, and that removal must wait too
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

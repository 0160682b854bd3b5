package filters

import (
	"slices"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// intSet is a set of integers with Python's iteration order, which the set filters of ansible-core 2.19 expose. Strings
// need no equivalent: Python randomizes their order, so any order is valid.
type intSet struct {
	slots        []py.Value // nil is an empty slot, None a tombstone
	used, filled int        // occupied slots, excluding and including tombstones
}

const smallestSet = 8

func newIntSet(items []py.Value) *intSet {
	s := &intSet{slots: make([]py.Value, smallestSet)}
	for _, item := range items {
		s.add(item)
	}
	return s
}

func (s *intSet) list() []py.Value {
	return slices.DeleteFunc(slices.Clone(s.slots), func(v py.Value) bool { return !py.Is[py.Int](v) })
}

// find returns the slot that contains item, or where item would be inserted.
func (s *intSet) find(item py.Value) *py.Value {
	const neighbors, modulus = 9, 1<<61 - 1
	hash := py.As[py.Int](item) % modulus
	if hash == -1 {
		hash = -2
	}
	var removed *py.Value
	mask := uint64(len(s.slots) - 1)
	for start, rest := uint64(hash)&mask, uint64(hash)>>5; ; start, rest = (start*5+1+rest)&mask, rest>>5 {
		end := start
		if start+neighbors <= mask {
			end += neighbors
		}
		for i := start; i <= end; i++ {
			switch slot := &s.slots[i]; {
			case *slot == nil && removed != nil:
				return removed
			case *slot == nil || *slot == item:
				return slot
			case py.Is[py.None](*slot):
				removed = slot
			}
		}
	}
}

func (s *intSet) has(item py.Value) bool { return *s.find(item) == item }

func (s *intSet) isCrowded(more int) bool { return (s.filled+more)*5 >= (len(s.slots)-1)*3 }

func (s *intSet) add(item py.Value) {
	slot := s.find(item)
	if *slot == item {
		return
	}
	if *slot == nil {
		s.filled++
	}
	*slot = item
	s.used++
	if s.isCrowded(0) {
		s.grow()
	}
}

func (s *intSet) remove(item py.Value) bool {
	if !s.has(item) {
		return false
	}
	*s.find(item) = py.None{}
	s.used--
	return true
}

func (s *intSet) grow() {
	const large = 50_000
	if s.used > large {
		s.resize(s.used * 2)
	} else {
		s.resize(s.used * 4)
	}
}

func (s *intSet) resize(above int) {
	size, items := smallestSet, s.list()
	for size <= above {
		size *= 2
	}
	s.slots, s.filled = make([]py.Value, size), s.used
	for _, item := range items {
		*s.find(item) = item
	}
}

// merge adds the items of other, which must have no tombstones, and returns s.
func (s *intSet) merge(other *intSet) *intSet {
	if s.isCrowded(other.used) {
		s.resize((s.used + other.used) * 2)
	}
	if s.filled == 0 && len(s.slots) == len(other.slots) {
		*s = intSet{slices.Clone(other.slots), other.used, other.used}
	}
	for _, item := range other.list() {
		s.add(item)
	}
	return s
}

func (s *intSet) union(other *intSet) *intSet { return newIntSet(nil).merge(s).merge(other) }

func (s *intSet) intersect(other *intSet) *intSet {
	if other.used > s.used {
		return other.intersect(s)
	}
	return newIntSet(slices.DeleteFunc(other.list(), func(item py.Value) bool { return !s.has(item) }))
}

func (s *intSet) difference(other *intSet) *intSet {
	if s.used/4 <= other.used {
		return newIntSet(slices.DeleteFunc(s.list(), other.has))
	}
	rest := newIntSet(nil).merge(s)
	for _, item := range other.list() {
		rest.remove(item)
	}
	return rest
}

func (s *intSet) symmetricDifference(other *intSet) *intSet {
	rest := newIntSet(nil).merge(other)
	for _, item := range s.list() {
		if !rest.remove(item) {
			rest.add(item)
		}
	}
	return rest
}

// inSetOrder wraps the set filter former so that, under ansible-core 2.19, integers come out in Python's set order.
func inSetOrder(combine func(a, b *intSet) *intSet, former py.Method) py.Method {
	return func(v py.Value, a py.Args) py.Value {
		other := a.Bind("b").At(0)
		if !holdsNumbers(v) || !holdsNumbers(other) || !a.Rules.ChooseNative() {
			return former(v, a)
		}
		return py.NewList(combine(newIntSet(py.Items(v)), newIntSet(py.Items(other))).list()...)
	}
}

// holdsNumbers reports whether v contains only numbers. Floats and booleans count: their order in Python is fixed too, so
// they must reach intSet, which rejects them.
func holdsNumbers(v py.Value) bool {
	return isCollection(v) && !slices.ContainsFunc(py.Items(v), func(item py.Value) bool {
		_, isNumber := py.Number(item)
		return !isNumber
	})
}

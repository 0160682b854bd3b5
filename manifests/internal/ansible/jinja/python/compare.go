package python

import (
	"cmp"
	"slices"
	"strings"
)

// Equal reports whether a == b.
func Equal(a, b Value) bool {
	a, b = Numeric(Unmark(Defined(a))), Numeric(Unmark(Defined(b)))
	switch x := a.(type) {
	case Int, Float:
		_, isNumber := Number(b)
		return isNumber && Compare(a, b) == 0
	case *List:
		y, ok := b.(*List)
		return ok && isSameKind(x, y) && slices.EqualFunc(x.Items, y.Items, Equal)
	case *Dict:
		y, ok := b.(*Dict)
		return ok && equalDicts(x, y)
	case *Undefined:
		return Is[*Undefined](b)
	}
	return a == b
}

func isSameKind(x, y *List) bool {
	if x.Kind == View && y.Kind == View {
		panic(Errorf("two views of maps cannot be compared or added").Suggest("add | list to both"))
	}
	return x.Kind == y.Kind || min(x.Kind, y.Kind) == Tuple && max(x.Kind, y.Kind) == Group
}

func equalDicts(x, y *Dict) bool {
	for i, key := range x.Keys {
		if other := y.Get(key); other == nil || !Equal(x.Values[i], other) {
			return false
		}
	}
	return len(x.Keys) == len(y.Keys)
}

// Compare orders two numbers, two strings or two lists.
func Compare(a, b Value) int {
	a, b = Numeric(Unmark(Defined(a))), Numeric(Unmark(Defined(b)))
	x, isNumber := Number(a)
	y, bothNumbers := Number(b)
	switch {
	case Is[Int](a) && Is[Int](b):
		return cmp.Compare(As[Int](a), As[Int](b))
	case isNumber && bothNumbers:
		return cmp.Compare(x, y)
	case Is[Str](a) && Is[Str](b):
		return cmp.Compare(As[Str](a), As[Str](b))
	case Is[*List](a) && Is[*List](b) && isSameKind(As[*List](a), As[*List](b)):
		return slices.CompareFunc(Items(a), Items(b), func(x, y Value) int {
			if Equal(x, y) {
				return 0
			}
			return Compare(x, y)
		})
	}
	panic(mismatch("compare", a, b))
}

// mismatch returns the error for operands of unsupported types.
func mismatch(verb string, a, b Value) *Error {
	err := Errorf("cannot %s %s and %s", verb, Defined(a).Describe(), Defined(b).Describe())
	if Is[Str](a) != Is[Str](b) {
		err.Suggestion = "convert one of them with | int, | float or | string"
	}
	return err
}

// Contains reports whether item is in a list, a map or a string.
func Contains(in, item Value) bool {
	switch in := Unmark(in).(type) {
	case Str:
		return strings.Contains(string(in), String(item))
	case *Dict:
		return in.Get(item) != nil
	case *Object:
		if in.IsMap {
			return Known(in.Get(String(item))) != nil
		}
	}
	return Index(Items(in), item) >= 0
}

// Index returns the index of the first item that equals v, or -1.
func Index(items []Value, v Value) int {
	return slices.IndexFunc(items, func(item Value) bool { return Equal(item, v) })
}

// Comparison returns the function for a comparison operator, or nil if operator is unknown.
func Comparison(operator string) func(a, b Value) bool {
	switch operator {
	case "==":
		return Equal
	case "!=":
		return func(a, b Value) bool { return !Equal(a, b) }
	case "<":
		return func(a, b Value) bool { return Compare(a, b) < 0 }
	case "<=":
		return func(a, b Value) bool { return Compare(a, b) <= 0 }
	case ">":
		return func(a, b Value) bool { return Compare(a, b) > 0 }
	case ">=":
		return func(a, b Value) bool { return Compare(a, b) >= 0 }
	case "in":
		return func(a, b Value) bool { return Contains(b, a) }
	case "not in":
		return func(a, b Value) bool { return !Contains(b, a) }
	}
	return nil
}

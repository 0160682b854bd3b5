package python

import "slices"

// Identical reports whether no template can tell two values apart.
func Identical(a, b Value) bool {
	switch x := a.(type) {
	case *List:
		y, ok := b.(*List)
		return ok && x.Kind == y.Kind && slices.EqualFunc(x.Items, y.Items, Identical)
	case *Dict:
		y, ok := b.(*Dict)
		return ok && slices.EqualFunc(x.Keys, y.Keys, Identical) && slices.EqualFunc(x.Values, y.Values, Identical)
	case *Undefined:
		y, ok := b.(*Undefined)
		return ok && x.Lacking == y.Lacking && x.Lenient == y.Lenient
	}
	return Untag(a) == Untag(b) && HasTag(a, Date) == HasTag(b, Date)
}

// Parts returns the items of a list or the values of a map, and nil for any other value.
func Parts(v Value) []Value {
	switch v := v.(type) {
	case *List:
		return v.Items
	case *Dict:
		return v.Values
	}
	return nil
}

// Find returns the first value that matches, among a value and all that it holds. It returns nil for none.
func Find(v Value, matches func(Value) bool) Value {
	if matches(v) {
		return v
	}
	for _, item := range Parts(v) {
		if found := Find(item, matches); found != nil {
			return found
		}
	}
	return nil
}

// Replace returns a copy of a value in which a function has replaced each part, the innermost first.
func Replace(v Value, replace func(Value) Value) Value {
	var items []Value
	switch old := v.(type) {
	case *List:
		items = slices.Clone(old.Items)
		v = &List{Items: items, Kind: old.Kind}
	case *Dict:
		d := old.Clone()
		v, items = d, d.Values
	}
	for i, item := range items {
		items[i] = Replace(item, replace)
	}
	return replace(v)
}

// SpellNumbers returns a value with strings in place of its numbers and dates.
func SpellNumbers(v Value) Value {
	return Replace(v, func(part Value) Value {
		if Is[Int](part) || Is[Float](part) {
			return Str(Text(part))
		}
		return Unmark(part)
	})
}

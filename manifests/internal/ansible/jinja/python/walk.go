package python

import "slices"

// Identical reports whether a and b are indistinguishable to a template.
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

// Find searches v and its nested values depth-first, and returns the first match or nil.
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

// Replace returns a deep copy of v with replace applied to each nested value, innermost first, and then to v.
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

// SpellNumbers returns a copy of v with numbers and dates converted to strings.
func SpellNumbers(v Value) Value {
	return Replace(v, func(part Value) Value {
		if Is[Int](part) || Is[Float](part) {
			return Str(Text(part))
		}
		return Unmark(part)
	})
}

package python

import "slices"

// Omit is Ansible's `omit` in ansible-core 2.19. It prints as nothing, and is dropped from printed lists and maps.
type Omit struct{}

// Describe implements Value.
func (Omit) Describe() string { return "the value omit" }

// Adopt emulates how ansible-core 2.19 passes a value into or out of a call: a list or map created by the template is
// deep-copied once, and later calls share that copy.
func Adopt(v Value) Value {
	var items []Value
	switch old := v.(type) {
	case *List:
		if !old.isAdopted {
			items = slices.Clone(old.Items)
			v = &List{Items: items, Kind: old.Kind, isAdopted: true}
		}
	case *Dict:
		if !old.isAdopted {
			d := old.Clone()
			v, items, d.isAdopted = d, d.Values, true
		}
	}
	for i, item := range items {
		items[i] = Adopt(item)
	}
	return v
}

// IsAdopted reports whether a value is a list or a map that Adopt has returned.
func IsAdopted(v Value) bool {
	if d, ok := v.(*Dict); ok {
		return d.isAdopted
	}
	l, ok := v.(*List)
	return ok && l.isAdopted
}

// Finalize prepares a value for printing under ansible-core 2.19: tuples become lists, and Omit is dropped.
func Finalize(v Value) Value {
	return Replace(v, func(part Value) Value {
		switch part := part.(type) {
		case *List:
			part.Items = slices.DeleteFunc(part.Items, Is[Omit])
			if part.Kind == Tuple {
				part.Kind = Plain
			}
		case *Dict:
			for at := slices.IndexFunc(part.Values, Is[Omit]); at >= 0; at = slices.IndexFunc(part.Values, Is[Omit]) {
				part.Delete(part.Keys[at])
			}
		}
		return part
	})
}

// IsLenient reports whether v is the undefined result of `x if false` with no else.
func IsLenient(v Value) bool {
	u, ok := v.(*Undefined)
	return ok && u.Lenient
}

// Export prepares a variable's value for use outside Jinja: Omit is dropped, and the result of an if without else becomes
// "". A value with neither is returned unchanged.
func Export(v Value) Value {
	if Is[Omit](v) {
		return &Undefined{Name: Str("omit"), Hint: "the value is omit"}
	}
	if Find(v, IsLenient) == nil && Find(v, Is[Omit]) == nil {
		return v
	}
	return Replace(Finalize(v), func(part Value) Value {
		if IsLenient(part) {
			return Str("")
		}
		return part
	})
}

// IsMissing reports whether v is an undefined value that would be an error to use in Ansible too.
func IsMissing(v Value) bool {
	u, ok := v.(*Undefined)
	return ok && !u.Lenient && !u.Lacking
}

// FindUndefined returns the first value among v and the arguments for which IsMissing is true, or nil.
func (a Args) FindUndefined(v Value) Value {
	for _, values := range [][]Value{{v}, a.List, a.Named.Values} {
		if at := slices.IndexFunc(values, IsMissing); at >= 0 {
			return values[at]
		}
	}
	return nil
}

package python

import "slices"

// Omit is the value of omit in 2.19. It prints as nothing, and a printed list or map lacks it.
type Omit struct{}

// Describe implements Value.
func (Omit) Describe() string { return "the value omit" }

// Adopt returns a value as 2.19 passes it into or out of a call. That version copies a list or a map
// which the template has written, and passes the copy on unchanged from then on.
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

// Finalize returns a value as 2.19 prints it: a tuple is a list, and omit is left out.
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

// IsLenient reports whether a value is the result of an if without else.
func IsLenient(v Value) bool {
	u, ok := v.(*Undefined)
	return ok && u.Lenient
}

// Export returns the value of a variable for a use outside of Jinja. There omit is left out, and an if without else
// gives an empty string. A value with neither is returned as it is.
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

// IsMissing reports whether a value is undefined in Ansible too, and its use is an error.
func IsMissing(v Value) bool {
	u, ok := v.(*Undefined)
	return ok && !u.Lenient && !u.Lacking
}

// FindUndefined returns the first of a value and the arguments for which IsMissing is true, nil for none.
func (a Args) FindUndefined(v Value) Value {
	for _, values := range [][]Value{{v}, a.List, a.Named.Values} {
		if at := slices.IndexFunc(values, IsMissing); at >= 0 {
			return values[at]
		}
	}
	return nil
}

package python

import (
	"cmp"
	"slices"
	"strings"
)

// Attribute returns v.name. A method takes precedence over a map key.
func Attribute(v Value, name Str) Value {
	if found := attribute(v, string(name)); found != nil {
		return found
	}
	return orUndefined(item(v, name), v, name)
}

// Item returns v[key]. A map key or index takes precedence over a method.
func Item(v, key Value) Value {
	found := item(v, key)
	if name, ok := Untag(key).(Str); ok && found == nil {
		found = attribute(v, string(name))
	}
	return orUndefined(found, v, key)
}

func orUndefined(found, of, name Value) Value {
	if found != nil {
		return found
	}
	if u, ok := of.(*Undefined); ok {
		if u.Lenient {
			panic(&Error{Undefined: u})
		}
		return u // as in Ansible, a.b.c is undefined when a is
	}
	return &Undefined{Name: name, Of: of}
}

func item(v, key Value) Value {
	switch v := Unmark(v).(type) {
	case *Dict:
		if Is[*List](key) || Is[*Dict](key) {
			return nil
		}
		return v.Get(key)
	case *List:
		if v.Kind == View {
			return nil
		}
	case Str:
	default:
		return nil
	}
	i, ok := Numeric(key).(Int)
	if !ok {
		return nil
	}
	items := Items(v)
	if i < 0 {
		i += Int(len(items))
	}
	if i < 0 || i >= Int(len(items)) {
		return nil
	}
	return items[i]
}

func attribute(v Value, name string) Value {
	var methods map[string]Method
	v = Untag(v)
	switch v := v.(type) {
	case *Object:
		if !v.IsMap || name != "get" {
			return v.Get(name)
		}
		methods = map[string]Method{name: Define("key default", func(_ Value, p Params) Value {
			return cmp.Or(Known(v.Get(String(p.At(0)))), p.Or(1, None{}))
		})}
	case Str, Markup:
		methods = stringMethods()
	case *Dict:
		methods = dictMethods()
	case *List:
		if i := slices.Index([]string{"grouper", "list"}, name); i >= 0 && v.Kind == Group {
			return v.Items[i]
		}
		if v.Kind == Plain || v.Kind != View && (name == "index" || name == "count") {
			methods = listMethods()
		}
	}
	return bind(v, name, methods)
}

func bind(self Value, name string, methods map[string]Method) Value {
	method, ok := methods[name]
	switch {
	case ok:
	case strings.HasPrefix(name, "__") && strings.HasSuffix(name, "__") && item(self, Str(name)) == nil:
		panic(Errorf("Python's attribute %s is not supported", name))
	default:
		return nil
	}
	return &Func{Name: name, Self: self, Call: func(a Args) Value {
		if method == nil || Is[Markup](self) {
			panic(Errorf("the method %s of %s is not supported", name, self.Describe()))
		}
		return method(self, a)
	}}
}

// CallMethod calls the named method of self.
func CallMethod(self Value, name Str, args ...Value) Value {
	return Call(Attribute(self, name), Args{List: args})
}

// Slice returns v[start:stop:step].
func Slice(v Value, bounds Params) Value {
	l, isList := v.(*List)
	switch {
	case Is[*Undefined](v):
		return orUndefined(nil, v, nil)
	case !Is[Str](Untag(v)) && (!isList || l.Kind == View):
		panic(Want("a list or a string to slice", v))
	}
	items := Items(v)
	var part []Value
	for i, stop, step := sliceBounds(bounds, len(items)); step > 0 && i < stop || step < 0 && i > stop; i += step {
		part = append(part, items[i])
	}
	if !isList {
		return join(Str(""), Params{NewList(part...)})
	}
	if l.Kind == Group {
		return NewTuple(part...)
	}
	return &List{Items: part, Kind: l.Kind}
}

func sliceBounds(bounds Params, n int) (start, stop, step int) {
	if step = 1; bounds.Has(2) {
		step = min(max(Integer(bounds[2]), -n-1), n+1)
	}
	start, stop = 0, n
	switch {
	case step == 0:
		panic(Errorf("the step of a slice is zero"))
	case step < 0:
		start, stop = n-1, -1
	}
	low, high := min(start, stop), max(start, stop)
	if bounds.Has(0) {
		start = clamp(Integer(bounds[0]), n, low, high)
	}
	if bounds.Has(1) {
		stop = clamp(Integer(bounds[1]), n, low, high)
	}
	return start, stop, step
}

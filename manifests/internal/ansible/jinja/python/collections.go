package python

import (
	"cmp"
	"slices"
	"sync"
)

var listMethods = sync.OnceValue(func() map[string]Method {
	return map[string]Method{
		"append": changeList("item", func(items []Value, p Params) []Value { return append(items, p.At(0)) }),
		"extend": changeList("items", func(items []Value, p Params) []Value { return append(items, Items(p.At(0))...) }),
		"insert": changeList("index item", func(items []Value, p Params) []Value {
			return slices.Insert(items, clamp(Integer(p.At(0)), len(items), 0, len(items)), p.At(1))
		}),
		"remove": changeList("item", func(items []Value, p Params) []Value {
			i := mustIndex(items, p.At(0))
			return slices.Delete(items, i, i+1)
		}),
		"reverse": changeList("", func(items []Value, _ Params) []Value { slices.Reverse(items); return items }),
		"clear":   changeList("", func([]Value, Params) []Value { return nil }),
		"sort": changeList("reverse", func(items []Value, p Params) []Value {
			return Sorted(items, func(v Value) Value { return v }, p.Bool(0))
		}),
		"pop":   Define("index", popItem),
		"copy":  Define("", func(l Value, _ Params) Value { return NewList(slices.Clone(Items(l))...) }),
		"index": Define("item", func(l Value, p Params) Value { return Int(mustIndex(Items(l), p.At(0))) }),
		"count": Define("item", func(l Value, p Params) Value {
			return Int(len(slices.DeleteFunc(slices.Clone(Items(l)), func(v Value) bool { return !Equal(v, p.At(0)) })))
		}),
	}
})

var dictMethods = sync.OnceValue(func() map[string]Method {
	return map[string]Method{
		"keys":   view(func(d *Dict) []Value { return slices.Clone(d.Keys) }),
		"values": view(func(d *Dict) []Value { return slices.Clone(d.Values) }),
		"items":  view((*Dict).Pairs),
		"get":    Define("key default", func(d Value, p Params) Value { return cmp.Or(As[*Dict](d).Get(p.At(0)), p.Or(1, None{})) }),
		"copy":   Define("", func(d Value, _ Params) Value { return As[*Dict](d).Clone() }),
		"update": func(d Value, a Args) Value { Update(As[*Dict](d), a); return None{} },
		"clear":  Define("", func(d Value, _ Params) Value { *As[*Dict](d) = Dict{}; return None{} }),
		"pop": Define("key default", func(d Value, p Params) Value {
			if v := cmp.Or(As[*Dict](d).Delete(p.At(0)), p[1]); v != nil {
				return v
			}
			panic(&Error{Undefined: &Undefined{Name: p[0], Of: d}})
		}),
		"setdefault": Define("key default", func(d Value, p Params) Value {
			v := cmp.Or(As[*Dict](d).Get(p.At(0)), p.Or(1, None{}))
			As[*Dict](d).Set(p[0], v)
			return v
		}),
		"__setitem__": Define("key value", func(d Value, p Params) Value { As[*Dict](d).Set(p.At(0), p.At(1)); return None{} }),
		"popitem":     nil, "fromkeys": nil,
	}
})

func changeList(params string, do func([]Value, Params) []Value) Method {
	return Define(params, func(self Value, p Params) Value {
		l := As[*List](self)
		l.Items = do(l.Items, p)
		return None{}
	})
}

func view(of func(*Dict) []Value) Method {
	return Define("", func(d Value, _ Params) Value { return &List{Items: of(As[*Dict](d)), Kind: View} })
}

func mustIndex(items []Value, v Value) int {
	i := Index(items, v)
	if i < 0 {
		panic(Errorf("the list does not contain %s", Repr(v)))
	}
	return i
}

func popItem(self Value, p Params) Value {
	l, i := As[*List](self), p.Int(0, -1)
	if i < 0 {
		i += len(l.Items)
	}
	if i < 0 || i >= len(l.Items) {
		panic(Errorf("the list has no item %d to pop", p.Int(0, -1)))
	}
	v := l.Items[i]
	l.Items = slices.Delete(l.Items, i, i+1)
	return v
}

// clamp limits index i to [low, high]. A negative i counts from the end.
func clamp(i, length, low, high int) int {
	if i < 0 {
		i += length
	}
	return min(max(i, low), high)
}

// Sorted returns a copy of items, stably sorted by key.
func Sorted(items []Value, key func(Value) Value, reverse bool) []Value {
	pairs := make([][2]Value, len(items))
	for i, item := range items {
		pairs[i] = [2]Value{key(item), item}
	}
	slices.SortStableFunc(pairs, func(a, b [2]Value) int {
		if reverse {
			a, b = b, a
		}
		return Compare(a[0], b[0])
	})
	sorted := make([]Value, len(items))
	for i := range pairs {
		sorted[i] = pairs[i][1]
	}
	return sorted
}

// Changes reports whether the named method mutates a list or map.
func Changes(method Str) bool {
	return slices.Contains([]Str{"append", "extend", "insert", "remove", "reverse", "clear", "sort", "pop", "update", "setdefault", "__setitem__"}, method)
}

// Copy returns a deep copy of a value.
func Copy(v Value) Value {
	switch v := v.(type) {
	case *List:
		l := &List{Items: make([]Value, len(v.Items)), Kind: v.Kind}
		for i, item := range v.Items {
			l.Items[i] = Copy(item)
		}
		return l
	case *Dict:
		d := &Dict{}
		for i, key := range v.Keys {
			d.Set(key, Copy(v.Values[i]))
		}
		return d
	}
	return v
}

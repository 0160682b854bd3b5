package filters

import (
	"slices"
	"strconv"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

func listFilters() table {
	length := plain(func(v py.Value) py.Value { return py.Int(len(py.Items(v))) })
	return table{
		"length": length, "count": length,
		"list":  plain(func(v py.Value) py.Value { return py.NewList(slices.Clone(py.Items(v))...) }),
		"first": plain(func(v py.Value) py.Value { return py.Item(py.NewList(py.Items(v)...), py.Int(0)) }),
		"last":  plain(func(v py.Value) py.Value { return py.Item(py.NewList(py.Items(v)...), py.Int(-1)) }),
		"join":  py.Define("d attribute", join), "reverse": plain(reverse),
		"sort": py.Define("reverse case_sensitive attribute", sort),
		"min":  extreme(false), "max": extreme(true),
		"sum": py.Define("attribute start", func(v py.Value, p py.Params) py.Value {
			sum := p.Or(1, py.Int(0))
			for _, item := range py.Items(v) {
				sum = py.Arithmetic("+", sum, follow(item, p[0], nil))
			}
			return sum
		}),
		"unique":  py.Define("case_sensitive attribute", uniqueFilter),
		"groupby": py.Define("attribute default case_sensitive", groupBy),
		"batch":   py.Define("linecount fill_with", batch),
		"flatten": py.Define("levels skip_nulls", flattenFilter),
		"zip":     zip, "product": product,

		"union":      inSetOrder((*intSet).union, onSets(func(_, _ bool) bool { return true })),
		"intersect":  inSetOrder((*intSet).intersect, onSets(func(inFirst, inSecond bool) bool { return inFirst && inSecond })),
		"difference": inSetOrder((*intSet).difference, onSets(func(inFirst, inSecond bool) bool { return inFirst && !inSecond })),

		"symmetric_difference": inSetOrder((*intSet).symmetricDifference, onSets(func(inFirst, inSecond bool) bool { return inFirst != inSecond })),
	}
}

// follow returns the value at a path such as "a.0.b", or fallback if it is missing. path and fallback may be nil.
func follow(v, path, fallback py.Value) py.Value {
	if path == nil || py.Is[py.None](path) {
		return v
	}
	for name := range strings.SplitSeq(py.Text(path), ".") {
		var key py.Value = py.Str(name)
		if n, err := strconv.Atoi(name); err == nil && (name[0] >= '0' || py.Is[py.Int](path)) {
			key = py.Int(n)
		}
		if v = py.Item(v, key); py.Is[*py.Undefined](py.Known(v)) && fallback != nil && !py.Is[py.None](fallback) {
			v = fallback
		}
	}
	return v
}

// fold lowercases a string unless caseSensitive is set. Other values are returned unchanged.
func fold(v py.Value, caseSensitive bool) py.Value {
	if s, ok := py.Unmark(v).(py.Str); ok && !caseSensitive {
		return py.Str(py.Lower(string(s)))
	}
	return v
}

func join(v py.Value, p py.Params) py.Value {
	var parts []string
	for _, item := range py.Items(v) {
		parts = append(parts, py.Text(follow(item, p[1], nil)))
	}
	return py.CallMethod(py.Str(py.Text(p.Or(0, py.Str("")))), "join", py.Strings(parts))
}

func reverse(v py.Value) py.Value {
	if s, ok := py.Unmark(v).(py.Str); ok {
		return py.Reverse(string(s))
	}
	items := slices.Clone(py.Items(v))
	slices.Reverse(items)
	return py.NewList(items...)
}

func sort(v py.Value, p py.Params) py.Value {
	paths := []py.Value{p[2]}
	if s, ok := p[2].(py.Str); ok {
		paths = py.Strings(strings.Split(string(s), ",")).Items
	}
	key := func(item py.Value) py.Value {
		return mapped(paths, func(path py.Value) py.Value { return fold(follow(item, path, nil), p.Bool(1)) })
	}
	return py.NewList(py.Sorted(py.Items(v), key, p.Bool(0))...)
}

func extreme(largest bool) py.Method {
	return py.Define("case_sensitive attribute", func(v py.Value, p py.Params) py.Value {
		key := func(item py.Value) py.Value { return fold(follow(item, p[1], nil), p.Bool(0)) }
		return py.Item(py.NewList(py.Sorted(py.Items(v), key, largest)...), py.Int(0))
	})
}

// distinct returns the first item for each key.
func distinct(items []py.Value, key func(py.Value) py.Value) *py.List {
	list, scalars, others := py.NewList(), map[py.Value]bool{}, py.NewList()
	for _, item := range items {
		switch k := key(item); {
		case isCollection(k) && !py.Contains(others, k):
			others.Items = append(others.Items, k)
		case !isCollection(k) && !scalars[py.HashKey(k)]:
			scalars[py.HashKey(k)] = true
		default:
			continue
		}
		list.Items = append(list.Items, item)
	}
	return list
}

func isCollection(v py.Value) bool { return py.Is[*py.List](v) || py.Is[*py.Dict](v) }

// isHashable reports whether Python can put a value into a set.
func isHashable(v py.Value) bool {
	if l, ok := v.(*py.List); ok {
		return l.Kind != py.Plain && !slices.ContainsFunc(l.Items, func(item py.Value) bool { return !isHashable(item) })
	}
	return !py.Is[*py.Dict](v)
}

func uniqueFilter(v py.Value, p py.Params) py.Value {
	// If an item is a list or map, Ansible falls back to a case-sensitive comparison.
	caseSensitive := p.Bool(0) || !p.Has(1) && !isHashable(py.NewTuple(py.Items(v)...))
	return distinct(py.Items(v), func(item py.Value) py.Value { return fold(follow(item, p[1], nil), caseSensitive) })
}

// onSets returns a set filter, such as union, that preserves the order of the two lists.
func onSets(keep func(inFirst, inSecond bool) bool) py.Method {
	return py.Define("b", func(v py.Value, p py.Params) py.Value {
		if !isCollection(v) || isHashable(v) && isHashable(py.Defined(p.At(0))) { // Ansible would return an unordered set
			panic(py.Want("a list", v))
		}
		items := slices.DeleteFunc(slices.Concat(py.Items(v), py.Items(p.At(0))), func(item py.Value) bool {
			return !keep(py.Contains(v, item), py.Contains(p[0], item))
		})
		return distinct(items, func(item py.Value) py.Value { return item })
	})
}

func groupBy(v py.Value, p py.Params) py.Value {
	key := func(item py.Value) py.Value { return fold(follow(item, p.At(0), p[1]), p.Bool(2)) }
	groups, members := py.NewList(), py.NewList()
	for i, item := range py.Sorted(py.Items(v), key, false) {
		if i == 0 || !py.Equal(key(item), key(members.Items[0])) {
			members = py.NewList()
			groups.Items = append(groups.Items, &py.List{Items: []py.Value{follow(item, p[0], p[1]), members}, Kind: py.Group})
		}
		members.Items = append(members.Items, item)
	}
	return groups
}

func batch(v py.Value, p py.Params) py.Value {
	const itemSize = 16
	size, batches := py.Size(py.Integer(p.At(0)), itemSize), py.NewList()
	if size == 0 {
		panic(py.Errorf("want a size of at least 1"))
	}
	for items := range slices.Chunk(slices.Clone(py.Items(v)), size) {
		for p.Has(1) && len(items) < size {
			items = append(items, p[1])
		}
		batches.Items = append(batches.Items, py.NewList(items...))
	}
	return batches
}

func flattenFilter(v py.Value, p py.Params) py.Value {
	levels := -1
	if p.Has(0) {
		levels = max(0, p.Int(0, 0))
	}
	return py.NewList(flatten(py.Items(v), levels, py.Truth(p.Or(1, py.Bool(true))))...)
}

func flatten(items []py.Value, levels int, skipNulls bool) (flat []py.Value) {
	nulls := py.NewList(py.None{}, py.Str("None"), py.Str("null"))
	for _, item := range items {
		if l, ok := item.(*py.List); ok && l.Kind != py.View && levels != 0 {
			flat = append(flat, flatten(l.Items, levels-1, skipNulls)...)
		} else if !skipNulls || !py.Contains(nulls, item) {
			flat = append(flat, item)
		}
	}
	return flat
}

func zip(v py.Value, a py.Args) py.Value {
	py.Args{Named: a.Named}.Bind()
	rows := mapped(py.Items(v), func(item py.Value) py.Value { return py.NewTuple(item) })
	for _, other := range a.List {
		items := py.Items(other)
		rows.Items = rows.Items[:min(len(rows.Items), len(items))]
		for i, row := range rows.Items {
			rows.Items[i] = py.NewTuple(append(py.Items(row), items[i])...)
		}
	}
	return rows
}

func product(v py.Value, a py.Args) py.Value {
	py.Args{Named: a.Named}.Bind()
	rows := []py.Value{py.NewTuple()}
	for _, list := range append([]py.Value{v}, a.List...) {
		var longer []py.Value
		for _, row := range rows {
			for _, item := range py.Items(list) {
				longer = append(longer, py.NewTuple(append(slices.Clone(py.Items(row)), item)...))
			}
		}
		rows = longer
	}
	return py.NewList(rows...)
}

// selectingFilters returns the filters that apply another filter or a test to each item.
func selectingFilters(filters, tests table) table {
	selecting := func(keep, byAttribute bool) py.Method {
		return func(v py.Value, a py.Args) py.Value {
			var path py.Value
			if byAttribute {
				path, a = takeFirst(a)
			}
			return py.NewList(slices.DeleteFunc(slices.Clone(itemsIfAny(v)), func(item py.Value) bool {
				if item = follow(item, path, nil); len(a.List) > 0 {
					name, rest := takeFirst(a)
					item = tests.call("test", py.String(name), item, rest)
				}
				return py.Truth(item) != keep
			})...)
		}
	}
	return table{
		"select": selecting(true, false), "reject": selecting(false, false), "selectattr": selecting(true, true), "rejectattr": selecting(false, true),
		"map": func(v py.Value, a py.Args) py.Value {
			if len(a.List) == 0 {
				p := a.Bind("attribute", "default")
				return mapped(itemsIfAny(v), func(item py.Value) py.Value { return follow(item, p.At(0), p[1]) })
			}
			name, rest := takeFirst(a)
			return mapped(itemsIfAny(v), func(item py.Value) py.Value { return filters.call("filter", py.String(name), item, rest) })
		},
	}
}

// itemsIfAny is like py.Items, but returns nil for a falsy value such as None.
func itemsIfAny(v py.Value) []py.Value {
	if !py.Truth(v) {
		return nil
	}
	return py.Items(v)
}

func takeFirst(a py.Args) (py.Value, py.Args) {
	if len(a.List) == 0 {
		panic(py.Errorf("argument 1 is missing"))
	}
	return a.List[0], py.Args{List: a.List[1:], Named: a.Named, Rules: a.Rules}
}

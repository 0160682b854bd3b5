package filters

import (
	"slices"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

func mapFilters() table {
	return table{
		"items":       plain(func(v py.Value) py.Value { return py.NewList(pairsIfDefined(v)...) }),
		"dictsort":    py.Define("case_sensitive by reverse", sortDict),
		"combine":     combine,
		"subelements": py.Define("subelements skip_missing", listSubelements),
		"dict2items": py.Define("key_name value_name", func(v py.Value, p py.Params) py.Value {
			d := py.As[*py.Dict](v)
			return mapped(d.Keys, func(key py.Value) py.Value {
				item := &py.Dict{}
				item.Set(p.Or(0, py.Str("key")), key)
				item.Set(p.Or(1, py.Str("value")), d.Get(key))
				return item
			})
		}),
		"items2dict": py.Define("key_name value_name", func(v py.Value, p py.Params) py.Value {
			d := &py.Dict{}
			for _, item := range py.As[*py.List](v).Items {
				d.Set(py.Item(item, p.Or(0, py.Str("key"))), py.Defined(py.Item(item, p.Or(1, py.Str("value")))))
			}
			return d
		}),
		"extract": py.Define("container morekeys", func(key py.Value, p py.Params) py.Value {
			v := py.Item(p.At(0), key)
			if p.Has(1) {
				for _, key := range flatten(p[1:], 1, false) {
					v = py.Item(v, key)
				}
			}
			return v
		}),
	}
}

func pairsIfDefined(v py.Value) []py.Value {
	if py.Is[*py.Undefined](v) {
		return nil
	}
	return py.As[*py.Dict](v).Pairs()
}

func sortDict(v py.Value, p py.Params) py.Value {
	by := slices.Index([]string{"key", "value"}, p.Str(1, "key"))
	if by < 0 {
		panic(py.Errorf("want to sort by key or value"))
	}
	key := func(pair py.Value) py.Value { return fold(py.Items(pair)[by], p.Bool(0)) }
	return py.NewList(py.Sorted(py.As[*py.Dict](v).Pairs(), key, p.Bool(2))...)
}

// merger holds the options of the combine filter.
type merger struct {
	recursive bool
	lists     string
}

func combine(v py.Value, a py.Args) py.Value {
	p := py.Args{Named: a.Named}.Bind("recursive", "list_merge")
	m := merger{p.Bool(0), p.Str(1, "replace")}
	m.mergeLists(nil, nil) // called only to validate list_merge
	merged := &py.Dict{}
	for _, below := range slices.Backward(flatten(append([]py.Value{v}, a.List...), 1, true)) {
		merged = m.merge(py.As[*py.Dict](below), merged)
	}
	return merged
}

func (m merger) merge(below, above *py.Dict) *py.Dict {
	if py.Equal(below, above) { // so equal lists are not appended, as in Ansible
		return above.Clone()
	}
	merged := below.Clone()
	for i, key := range above.Keys {
		switch old, v := below.Get(key), above.Values[i]; {
		case m.recursive && py.Is[*py.Dict](old) && py.Is[*py.Dict](v):
			merged.Set(key, m.merge(py.As[*py.Dict](old), py.As[*py.Dict](v)))
		case isList(old) && isList(v):
			merged.Set(key, py.NewList(m.mergeLists(py.Items(old), py.Items(v))...))
		default:
			merged.Set(key, v)
		}
	}
	return merged
}

func isList(v py.Value) bool {
	l, ok := v.(*py.List)
	return ok && l.Kind == py.Plain
}

func (m merger) mergeLists(below, above []py.Value) []py.Value {
	if m.lists == "append_rp" || m.lists == "prepend_rp" {
		below = slices.DeleteFunc(slices.Clone(below), func(item py.Value) bool { return py.Index(above, item) >= 0 })
	}
	switch m.lists {
	case "replace":
		return slices.Clone(above)
	case "keep":
		return slices.Clone(below)
	case "append", "append_rp":
		return slices.Concat(below, above)
	case "prepend", "prepend_rp":
		return slices.Concat(above, below)
	}
	panic(py.Errorf("want the list_merge replace, keep, append, prepend, append_rp or prepend_rp"))
}

// listSubelements implements the subelements filter: it pairs each map in v with each item of a list nested in that map.
func listSubelements(v py.Value, p py.Params) py.Value {
	elements := py.Items(v)
	if d, isMap := v.(*py.Dict); isMap {
		elements = d.Values
	}
	pairs := py.NewList()
	for _, element := range elements {
		inner := element
		for key := range strings.SplitSeq(py.String(p.At(0)), ".") {
			if inner = py.As[*py.Dict](inner).Get(py.Str(key)); inner == nil && !p.Bool(1) {
				panic(py.Errorf("an item has no key %q", key).Suggest("add skip_missing=true"))
			} else if inner == nil {
				inner = py.NewList()
				break
			}
		}
		for _, item := range py.As[*py.List](inner).Items {
			pairs.Items = append(pairs.Items, py.NewTuple(element, item))
		}
	}
	return pairs
}

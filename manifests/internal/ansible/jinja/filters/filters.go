// Package filters implements the filters, tests and global functions of Jinja and Ansible for packages jinja and templates.
// None of them uses the clock, unseeded randomness, files or the network. Start at Apply.
package filters

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/addresses"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/spelling"
)

type table map[string]py.Method

// library is built on first use, so that it costs no start-up time.
var library = sync.OnceValue(func() (all struct{ filters, tests table }) {
	all.filters, all.tests = table{"password_hash": hashPassword}, tests()
	for _, part := range []table{scalarFilters(), textFilters(), encodingFilters(), listFilters(), mapFilters(), randomFilters(), addresses.Filters(), selectingFilters(all.filters, all.tests)} {
		maps.Copy(all.filters, part)
	}
	all.tests["filter"], all.tests["test"] = all.filters.has(), all.tests.has()
	return all
})

// Apply applies the named filter to v.
func Apply(name string, v py.Value, a py.Args) py.Value {
	return library().filters.call("filter", name, v, a)
}

// Test applies the named Jinja test to v. The result is a boolean or undefined.
func Test(name string, v py.Value, a py.Args) py.Value {
	return library().tests.call("test", name, v, a)
}

func (t table) has() py.Method {
	return is(func(name py.Value) bool { return t[py.String(name)] != nil })
}

func (t table) call(noun, name string, v py.Value, a py.Args) (result py.Value) {
	short := strings.TrimPrefix(name, "ansible.builtin.")
	method := t[short]
	if method == nil {
		panic(py.Errorf("the %s %q is not supported", noun, name).Suggest(t.suggest(name)))
	}
	defer func() {
		if p := recover(); p != nil {
			result = excuse(name, p, a.Rules)
		}
	}()
	if u := findUndefined(short, v, a); u != nil && a.Rules.ChooseNative() {
		return u
	}
	if py.Is[*py.Tagged](v) && !slices.Contains(readsTags, short) {
		v = py.Untag(v)
	}
	result = method(py.Known(v), a)
	if l, ok := result.(*py.List); ok && l.IsLazy() {
		return py.NewList(slices.Clone(l.Items)...)
	}
	if s, ok := result.(py.Str); ok && py.Is[py.Markup](v) && slices.Contains([]string{"upper", "lower", "capitalize", "trim", "center", "indent", "truncate", "reverse"}, name) {
		return py.Markup(s)
	}
	return result
}

// readsTags lists the filters and tests that receive a py.Tagged string with its tag intact.
var readsTags = []string{"default", "d", "mandatory", "ternary", "to_json", "to_nice_json", "to_yaml", "to_nice_yaml", "truthy", "falsy", "eq", "equalto", "==", "ne", "!="}

const giveValue = "compute the value beforehand, and give it as a variable or under with"

func (t table) suggest(name string) string {
	switch name[strings.LastIndexByte(name, '.')+1:] {
	case "strftime", "to_datetime":
		return "a template reads neither clock nor chance: " + giveValue
	case "fileglob", "realpath", "expanduser", "expandvars", "exists", "file", "directory", "link":
		return "a template does not look at the machine: " + giveValue
	}
	if meant := spelling.Suggest(name, slices.Sorted(maps.Keys(t))); meant != "" {
		return `did you mean "` + meant + `"?`
	}
	return giveValue
}

// Function returns the named global function, or nil.
func Function(name string) py.Value {
	var call func(py.Args) py.Value
	switch name {
	case "range":
		call = makeRange
	case "dict":
		call = func(a py.Args) py.Value { return py.Update(&py.Dict{}, a) }
	case "namespace":
		call = makeNamespace
	case "joiner":
		call = makeJoiner
	case "undef":
		call = func(a py.Args) py.Value {
			return &py.Undefined{Name: py.Str("undef()"), Hint: a.Bind("hint").Str(0, "the value of undef() is used")}
		}
	case "now", "lipsum":
		call = refuse(name, "a template reads neither clock nor chance: "+giveValue)
	case "cycler":
		call = refuse(name, "use loop.cycle()")
	default:
		return nil
	}
	return &py.Func{Name: name, Call: call}
}

func refuse(name, suggestion string) func(py.Args) py.Value {
	return func(py.Args) py.Value { panic(py.Errorf("%s() is not supported", name).Suggest(suggestion)) }
}

func makeRange(a py.Args) py.Value {
	p := a.Bind("start", "stop", "step")
	start, stop, step := py.Integer(p.At(0)), p.Int(1, 0), p.Int(2, 1)
	if p[1] == nil {
		start, stop = 0, start
	}
	count := -py.Integer(py.Arithmetic("//", py.Arithmetic("-", py.Int(start), py.Int(stop)), py.Int(step)))
	const itemSize = 24
	items := make([]py.Value, py.Size(count, itemSize))
	for i := range items {
		items[i] = py.Int(start + i*step)
	}
	return &py.List{Items: items, Kind: py.Range}
}

func makeNamespace(a py.Args) py.Value {
	d := py.Update(&py.Dict{}, a)
	return &py.Object{
		What: "the namespace",
		Get:  func(name string) py.Value { return d.Get(py.Str(name)) },
		Set:  func(name string, v py.Value) { d.Set(py.Str(name), v) },
	}
}

func makeJoiner(a py.Args) py.Value {
	separator, next := a.Bind("sep").Or(0, py.Str(", ")), py.Value(py.Str(""))
	return &py.Func{Name: "joiner", Call: func(py.Args) py.Value {
		v := next
		next = separator
		return v
	}}
}

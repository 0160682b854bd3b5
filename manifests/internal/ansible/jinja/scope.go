package jinja

import (
	"cmp"
	"slices"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/filters"
	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
	"github.com/settle-cm/settle/model/budget"
)

// maxDepth limits nesting and recursion, as Python does. A stack overflow would crash settle without naming the template.
const maxDepth = 500

// run is one rendering of a template.
type run struct {
	Context
	settings
	place   // position of the current statement
	out     *stream
	depth   int
	values  map[string]py.Value // cached results of Lookup
	copies  bool                // the template may mutate lists or maps, so scopes must copy them
	modules map[*unit]py.Value
	printed []printed // lists and maps printed inside scope.buffer; nil elsewhere
	writes  int       // number of writes to the top-level output
	last    py.Value  // the last value printed

	enclosed map[py.Value]bool // values that must not be mutated any more; see enclose
}

// printed is a list or a map in the output.
type printed struct {
	place
	value py.Value
	text  string
}

// scope holds the variables of a file, a macro, or one loop iteration.
type scope struct {
	*run
	outer      *scope
	family     *family
	vars       []variable
	seesValues bool // false in a template that is imported without context
	isRoot     bool // top-level scope of a file or block
	frame      frame
	fetched    map[string]py.Value
}

// frame records the variables that a scope's own code uses, excluding inner scopes. The outermost scope that uses a
// variable owns it, and gets a fresh copy of its value on each entry. So a mutation inside a loop can be lost in the next
// iteration, as in ansible-core 2.14. A name maps to true if it is assigned before it is read; it is then undefined until
// that assignment, whatever its value outside.
type frame map[string]bool

type variable struct {
	name  string
	value py.Value
}

// inner returns a new child scope and charges the work budget. Every loop iteration and call creates a scope, so this stops
// endless templates.
func (s *scope) inner() *scope {
	const steps = 10
	if !s.Budget.Spend(budget.Steps, steps) {
		panic(py.Errorf("the template takes too long"))
	}
	return &scope{run: s.run, outer: s, family: s.family, seesValues: s.seesValues}
}

func (s *scope) own(name string) py.Value {
	for _, v := range s.vars {
		if v.name == name {
			return v.value
		}
	}
	return nil
}

func (s *scope) set(name string, v py.Value) {
	if i := slices.IndexFunc(s.vars, func(v variable) bool { return v.name == name }); i >= 0 {
		s.vars[i].value = v
		return
	}
	s.vars = append(s.vars, variable{name, v})
}

func (s *scope) lookup(name string) py.Value {
	owner, isNear := s, true
	for in := s; in != nil; in = in.outer {
		if v := in.own(name); v != nil {
			return v
		}
		if _, ok := in.frame[name]; ok && isNear {
			owner = in
		}
		isNear = isNear && !in.isRoot
	}
	if owner.frame[name] {
		return &py.Undefined{Name: py.Str(name)}
	}
	if v := owner.fetch(name); v != nil {
		return v
	}
	if f := cmp.Or(s.defineLookup(name), filters.Function(name)); f != nil {
		return f
	}
	if name == "omit" && s.Rules.ChooseNative() {
		return py.Omit{}
	}
	return &py.Undefined{Name: py.Str(name)}
}

// fetch returns this scope's copy of a variable from Context.Lookup, or nil if there is no such variable.
func (s *scope) fetch(name string) py.Value {
	if !s.seesValues {
		return nil
	}
	v, known := s.values[name]
	if !known {
		v = s.Lookup(name)
		s.values[name] = v
	}
	if v == nil || !s.copies {
		return v
	}
	if s.Rules.ChooseNative() { // in 2.19, all scopes share one copy
		if !py.IsAdopted(v) {
			spendOnCopy(s.Budget, v)
		}
		s.values[name] = py.Adopt(v)
		return s.values[name]
	}
	if s.fetched == nil {
		s.fetched = map[string]py.Value{}
	}
	if s.fetched[name] == nil {
		spendOnCopy(s.Budget, v)
		s.fetched[name] = py.Copy(v)
	}
	return s.fetched[name]
}

// spendOnCopy counts the work of a deep copy of v.
func spendOnCopy(b *budget.Budget, v py.Value) {
	const stepsPerPart = 10
	b.Spend(budget.Steps, stepsPerPart*countParts(v))
}

// countParts counts v and all values in it. A key counts twice, because a copy hashes it.
func countParts(v py.Value) int {
	n := 1
	var items []py.Value
	switch v := v.(type) {
	case *py.List:
		items = v.Items
	case *py.Dict:
		items, n = v.Values, n+2*len(v.Keys)
	}
	for _, item := range items {
		n += countParts(item)
	}
	return n
}

func (s *scope) evaluate(list []expression) []py.Value {
	values := make([]py.Value, len(list))
	for i, x := range list {
		values[i] = x(s)
	}
	return values
}

func (s *scope) capture(body statement) *stream {
	if s.depth++; s.depth > maxDepth {
		panic(py.Errorf("macros or templates call each other more than %d deep", maxDepth))
	}
	var b stream
	out, at := s.out, s.place
	s.out = &b
	body(s)
	s.out, s.place = out, at
	s.depth--
	return &b
}

// buffer returns the output of a macro or tag body as a value. It rejects a list or map that is mutated after being
// printed: ansible-core 2.14 would print the mutated state, which is never intended.
func (s *scope) buffer(body statement) py.Value {
	if s.Rules.IsNative {
		return s.native(s.capture(body))
	}
	outer := s.printed
	s.printed = []printed{}
	out := s.capture(body)
	if !out.isPlainText() {
		s.Rules.ChooseNative()
	}
	text := py.Str(out.String())
	for _, p := range s.printed {
		if py.Text(p.value) != p.text {
			s.place = p.place
			panic(py.Errorf("%s changes after it is printed here, and Ansible would print its later state", p.value.Describe()).Suggest("add | string"))
		}
	}
	if s.isValue && formats.ReadLiteral(string(text)) != nil {
		panic(py.Errorf("in a variable, Ansible reads the text of this macro or block as a list, a map or a boolean").Suggest("write the value as an expression"))
	}
	s.printed = outer
	return text
}

// derive passes an operation's result to the secret tracker, and returns the result.
func (r *run) derive(result, input py.Value, a py.Args) py.Value {
	r.Secrets.Follow(result, input, a)
	return result
}

// iterable prepares v for iteration. A string is split into characters here, so that secrets in it are tracked.
func (r *run) iterable(v py.Value) py.Value {
	if py.Is[py.Str](py.Unmark(v)) {
		return r.derive(py.NewList(py.Items(v)...), v, py.Args{})
	}
	return v
}

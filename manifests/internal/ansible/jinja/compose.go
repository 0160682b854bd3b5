package jinja

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// macro is a parsed macro, or the body of a call tag.
type macro struct {
	name     string
	params   []string
	defaults []expression // an entry is nil if the parameter has no default
	body     statement
	reads    map[string]bool // names used in the body; varargs and kwargs enable extra arguments
}

func (p *parser) signature(m *macro) {
	p.expect("(")
	p.list(")", func() {
		m.params, m.defaults = append(m.params, p.name()), append(m.defaults, nil)
		if p.skip("=") {
			m.defaults[len(m.defaults)-1] = p.expression()
		}
	})
}

func (p *parser) macroBody(m *macro, opened int, end string) {
	outer := p.names
	p.names = map[string]bool{}
	m.body, m.reads = p.enclosed(opened, end), p.names
	maps.Copy(outer, m.reads)
	p.names = outer
}

func (p *parser) macroTag(opened int) statement {
	m := &macro{name: p.name()}
	p.signature(m)
	p.macroBody(m, opened, "endmacro")
	return func(s *scope) { s.set(m.name, m.in(s)) }
}

func (p *parser) callTag(opened int) statement {
	m := &macro{name: "caller"}
	if p.sees("(") {
		p.signature(m)
	}
	function := p.primary()
	for p.skip(".") {
		of, name := function, py.Str(p.name())
		function = func(s *scope) py.Value { return py.Attribute(of(s), name) }
	}
	list := append(p.arguments(), argument{"caller", m.in})
	p.macroBody(m, opened, "endcall")
	return output(call(function, list))
}

// in returns the macro as a closure over scope s.
func (m *macro) in(s *scope) py.Value {
	return &py.Func{Name: m.name, IsMacro: true, Call: func(a py.Args) py.Value {
		inner := s.inner()
		given := m.takeExtra(inner, a).Bind(m.params...)
		for i, name := range m.params {
			inner.set(name, given.Or(i, &py.Undefined{Name: py.Str(name)}))
		}
		for i, name := range m.params {
			if given[i] == nil && m.defaults[i] != nil {
				inner.set(name, m.defaults[i](inner))
			}
		}
		return inner.buffer(m.body)
	}}
}

// takeExtra sets caller, varargs and kwargs, and returns the remaining arguments.
func (m *macro) takeExtra(s *scope, a py.Args) py.Args {
	if m.reads["caller"] {
		s.set("caller", cmp.Or[py.Value](a.Named.Delete(py.Str("caller")), &py.Undefined{Name: py.Str("caller")}))
	}
	if n := min(len(a.List), len(m.params)); m.reads["varargs"] {
		s.set("varargs", py.NewTuple(a.List[n:]...))
		a.List = a.List[:n]
	}
	if m.reads["kwargs"] {
		extra := a.Named.Clone()
		a.Named = py.Dict{}
		for _, name := range m.params {
			if v := extra.Delete(py.Str(name)); v != nil {
				a.Named.Set(py.Str(name), v)
			}
		}
		s.set("kwargs", extra)
	}
	return a
}

func (p *parser) withContext(usual bool) bool {
	with := p.skip("with", "context") || !p.skip("without", "context") && usual
	p.endTag()
	return with
}

// open parses the first of the named templates that exists. If none exists and mayBeMissing is set, it returns nil.
func (s *scope) open(names py.Value, mayBeMissing bool) *unit {
	list := []py.Value{names}
	if l, ok := names.(*py.List); ok {
		list = l.Items
	}
	err := fs.ErrNotExist
	for _, name := range list {
		var f *File
		if f, err = s.Open(py.String(name)); err == nil {
			return f.parse(s.settings, false, &s.place)
		} else if !errors.Is(err, fs.ErrNotExist) {
			break
		}
	}
	if mayBeMissing && errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	panic(py.Errorf("read %s: %v", py.Repr(names), err).Suggest("name a file below the directory of the template or of the manifest"))
}

func (s *scope) runFile(u *unit, withContext bool) (*scope, *stream) {
	top := &scope{run: s.run}
	if withContext {
		s.copies = s.copies || u.changesValues
		top.outer, top.seesValues = s.adoptAll(), s.seesValues
	}
	return top, top.capture(u.run)
}

func (p *parser) includeTag(int) statement {
	names, mayBeMissing, withContext := p.expression(), p.skip("ignore", "missing"), p.withContext(true)
	return func(s *scope) {
		if u := s.open(names(s), mayBeMissing); u != nil {
			_, out := s.runFile(u, withContext)
			s.writeStream(out)
		}
	}
}

// module runs an imported template and returns an object with its macros and variables.
func (s *scope) module(name py.Value, withContext bool) py.Value {
	u := s.open(name, false)
	if known := s.modules[u]; known != nil && !withContext {
		return known
	}
	top, _ := s.runFile(u, withContext)
	module := &py.Object{What: "the template " + py.Repr(name), Get: func(name string) py.Value {
		if strings.HasPrefix(name, "_") {
			return nil
		}
		return top.own(name)
	}}
	if !withContext {
		s.modules[u] = module
	}
	return module
}

func (p *parser) importTag(int) statement {
	file := p.expression()
	p.expect("as")
	name, withContext := p.name(), p.withContext(false)
	return func(s *scope) { s.set(name, s.module(file(s), withContext)) }
}

func (p *parser) fromTag(int) statement {
	file := p.expression()
	p.expect("import")
	var names [][2]string // pairs of exported name and local alias
	for names == nil || p.skip(",") && !p.sees("with", "without") {
		name := p.name()
		if names = append(names, [2]string{name, name}); p.skip("as") {
			names[len(names)-1][1] = p.name()
		}
	}
	withContext := p.withContext(false)
	return func(s *scope) {
		module := s.module(file(s), withContext)
		for _, name := range names {
			s.set(name[1], py.Attribute(module, py.Str(name[0])))
		}
	}
}

// unit is a parsed template file.
type unit struct {
	body   statement
	blocks map[string]statement

	changesValues bool // the template may call a method that mutates a list or map
}

// family is an inheritance chain: a template and the templates that it extends.
type family struct {
	top    *scope
	blocks map[string][]statement // each block's definitions, child first
	parent *unit                  // the template to run next
	out    *stream                // the real output; a child's output after extends is discarded
}

func (u *unit) run(top *scope) {
	f := &family{top: top, parent: u, out: top.out}
	top.family, top.isRoot = f, true
	for depth := 0; f.parent != nil; depth++ {
		if depth > maxDepth {
			panic(py.Errorf("templates extend each other more than %d deep", maxDepth))
		}
		u, f.parent, top.out = f.parent, nil, f.out
		top.fetched, top.copies = nil, top.copies || u.changesValues
		for name, body := range u.blocks {
			if f.blocks == nil {
				f.blocks = map[string][]statement{}
			}
			f.blocks[name] = append(f.blocks[name], body)
		}
		u.body(top)
	}
}

func (p *parser) extendsTag(int) statement {
	name := p.expression()
	p.endTag()
	return func(s *scope) {
		if s != s.family.top || s.family.parent != nil {
			panic(py.Errorf("extends may stand once, and not in a loop, block or macro"))
		}
		s.family.parent, s.out = s.open(name(s), false), &stream{}
	}
}

func (p *parser) blockTag(opened int) statement {
	name, isScoped := p.name(), p.skip("scoped")
	p.endTag()
	body, _ := p.body(opened, "endblock")
	p.skip(name)
	p.endTag()
	if p.unit.blocks[name] != nil {
		p.at = opened
		panic(py.Errorf("the block %q is defined twice", name))
	}
	p.unit.blocks[name] = body
	return func(s *scope) {
		f := s.family
		if !isScoped {
			s = f.top
		}
		if f.parent == nil {
			s.writeStream(s.runBlock(f.blocks[name]))
		}
	}
}

// runBlock returns the output of versions[0], a block's most derived definition. super() runs the next definition.
func (s *scope) runBlock(versions []statement) *stream {
	inner := s.inner()
	inner.isRoot = true
	if len(versions) > 1 {
		parent := func(*scope) { s.writeStream(s.runBlock(versions[1:])) }
		inner.set("super", &py.Func{Name: "super", Call: func(py.Args) py.Value { return s.inner().buffer(parent) }})
	}
	return inner.capture(versions[0])
}

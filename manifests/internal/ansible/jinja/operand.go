package jinja

import (
	"strings"

	"github.com/settle-cm/settle/manifests/internal/ansible/jinja/filters"
	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

func (p *parser) primary() expression {
	switch t := p.peek(); {
	case t.kind == word:
		return p.variable(p.next().text)
	case t.kind == literal:
		v := p.next().value
		for py.Is[py.Str](v) && py.Is[py.Str](p.peek().value) {
			v = py.Arithmetic("+", v, p.next().value)
		}
		return constant(v)
	case p.skip("(", ")"):
		return constant(py.NewTuple())
	case p.skip("("):
		x := p.tuple(p.expression)
		p.expect(")")
		return x
	case p.skip("["):
		var items []expression
		p.list("]", func() { items = append(items, p.expression()) })
		return func(s *scope) py.Value { return py.NewList(s.evaluate(items)...) }
	case p.skip("{"):
		return p.dict()
	}
	panic(p.unexpected("a value"))
}

func (p *parser) variable(name string) expression {
	switch name {
	case "true", "True":
		return constant(py.Bool(true))
	case "false", "False":
		return constant(py.Bool(false))
	case "none", "None":
		return constant(py.None{})
	}
	p.names[name] = true
	p.mention(name, false)
	return func(s *scope) py.Value { return s.lookup(name) }
}

// list parses comma-separated items and the closing bracket.
func (p *parser) list(end string, item func()) {
	for !p.skip(end) {
		if item(); !p.sees(end) && !p.skip(",") {
			panic(p.unexpected(`"," or "` + end + `"`))
		}
	}
}

func (p *parser) dict() expression {
	var keys, values []expression
	p.list("}", func() {
		keys = append(keys, p.expression())
		p.expect(":")
		values = append(values, p.expression())
	})
	return func(s *scope) py.Value {
		d := &py.Dict{}
		for i, key := range keys {
			d.Set(key(s), values[i](s))
		}
		return d
	}
}

// postfix parses the attributes, indexes and calls after a value.
func (p *parser) postfix(x expression) expression {
	for {
		of := x
		switch {
		case p.skip("."):
			if py.Is[py.Int](p.peek().value) {
				x = index(of, constant(p.next().value))
				continue
			}
			name := py.Str(p.name())
			p.unit.changesValues = p.unit.changesValues || py.Changes(name)
			x = func(s *scope) py.Value { return py.Attribute(of(s), name) }
		case p.skip("["):
			x = p.subscript(of)
		case p.sees("("):
			x = call(of, p.arguments())
			x = listView(x, p.inLoopItems && (p.peek().kind == tagEnd || p.sees("if")))
		default:
			return x
		}
	}
}

func index(of, key expression) expression {
	return func(s *scope) py.Value {
		v := of(s)
		item := py.Item(v, key(s))
		if py.Is[py.Str](py.Unmark(v)) {
			return s.derive(item, v, py.Args{})
		}
		return item
	}
}

func (p *parser) subscript(of expression) expression {
	bounds := []expression{constant(py.None{}), constant(py.None{}), constant(py.None{})}
	if !p.sees(":") {
		if bounds[0] = p.expression(); p.skip("]") {
			return index(of, bounds[0])
		}
	}
	for i := 1; i < len(bounds) && p.skip(":"); i++ {
		if !p.sees(":", "]") {
			bounds[i] = p.expression()
		}
	}
	p.expect("]")
	return func(s *scope) py.Value {
		v := of(s)
		return s.derive(adoptLike(py.Slice(v, s.evaluate(bounds)), v), v, py.Args{})
	}
}

// argument is one argument of a call. name is "" for a positional argument, "*" for *args and "**" for **kwargs.
type argument struct {
	name  string
	value expression
}

type arguments []argument

func (p *parser) arguments() (list arguments) {
	if !p.skip("(") {
		return nil
	}
	p.list(")", func() {
		name := ""
		if p.sees("*", "**") {
			name = p.next().text
		} else if p.peek().kind == word && p.tokens[1].text == "=" {
			name = p.name()
			p.next()
		}
		list = append(list, argument{name, p.expression()})
	})
	return list
}

func (list arguments) evaluate(s *scope) (a py.Args) {
	a.Rules = s.Rules
	for _, arg := range list {
		switch v := arg.value(s); arg.name {
		case "":
			a.List = append(a.List, v)
		case "*":
			a.List = append(a.List, py.Items(v)...)
		case "**":
			py.Update(&a.Named, py.Args{List: []py.Value{py.As[*py.Dict](v)}})
		default:
			a.Named.Set(py.Str(arg.name), v)
		}
	}
	return a
}

func call(function expression, list arguments) expression {
	return func(s *scope) py.Value {
		f, a := function(s), list.evaluate(s)
		result := s.callFunction(f, a)
		if method, ok := f.(*py.Func); ok && py.Is[py.Str](method.Self) {
			return s.derive(result, method.Self, a)
		}
		return result
	}
}

func (p *parser) filters(x expression) expression {
	for {
		switch {
		case p.skip("|"):
			x = p.filter(x)
		case p.skip("is", "not"):
			x = negate(p.test(x))
		case p.skip("is"):
			x = p.test(x)
		default:
			return x
		}
	}
}

// dottedName parses a name such as ansible.builtin.comment.
func (p *parser) dottedName() string {
	parts := []string{p.name()}
	for p.skip(".") {
		parts = append(parts, p.name())
	}
	return strings.Join(parts, ".")
}

// filter parses one filter call. An unknown filter fails only when evaluated, because it may be valid in Ansible and in a
// branch that never runs.
func (p *parser) filter(input expression) expression {
	name, list := p.dottedName(), p.arguments()
	return func(s *scope) py.Value {
		v, a := s.adopt(input(s)), s.adoptArgs(list.evaluate(s))
		return s.tagResult(name, s.derive(s.adopt(filters.Apply(name, v, a)), v, a))
	}
}

func (p *parser) test(input expression) expression {
	name := p.dottedName()
	var list arguments
	if t := p.peek(); p.sees("(") {
		list = p.arguments()
	} else if t.kind == literal || p.sees("[", "{") || t.kind == word && !p.sees("else", "or", "and") {
		list = arguments{{value: p.postfix(p.primary())}}
	}
	return func(s *scope) py.Value { return filters.Test(name, input(s), list.evaluate(s)) }
}

package jinja

import (
	"slices"
	"strconv"
	"strings"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// statement is a compiled Jinja statement.
type statement func(*scope)

// body parses statements up to one of the tags in ends, and returns that tag's name. The caller parses the rest of that
// tag. If ends is empty, body parses to the end of the file.
func (p *parser) body(opened int, ends ...string) (statement, string) {
	defer p.enter(slices.Contains(ends, "endif"))()
	var list []statement
	var places []place
	mentioned := p.frame
	run := func(s *scope) {
		s.frame = mentioned
		for i, do := range list {
			s.place = places[i]
			do(s)
		}
	}
	for {
		t := p.next()
		switch {
		case t.kind == endOfFile && len(ends) == 0:
			return run, ""
		case t.kind == endOfFile:
			p.at = opened
			panic(py.Errorf("the block is not closed").Suggest("add {% " + ends[len(ends)-1] + " %}"))
		case t.kind == plainText:
			list = append(list, func(s *scope) { s.write(t.text) })
		case t.kind == outputStart:
			list = append(list, output(p.tuple(p.expression)))
			p.endTag()
		case p.sees(ends...):
			return run, p.name()
		default:
			list = append(list, p.statement(t.at, ends))
		}
		places = append(places, place{p.file, t.at})
	}
}

// enclosed parses the opening tag's closing delimiter, the body, and the end tag.
func (p *parser) enclosed(opened int, end string) statement {
	p.endTag()
	body, _ := p.body(opened, end)
	p.endTag()
	return body
}

func (p *parser) endTag() {
	if p.sees(":") && p.tokens[1].kind == tagEnd { // Jinja allows a trailing colon, as in Python
		p.next()
	}
	if p.peek().kind != tagEnd {
		panic(p.unexpected("the end of the tag"))
	}
	p.next()
}

func output(x expression) statement {
	return func(s *scope) {
		if s.IsUnknown != nil {
			defer s.excuseUnknown()
		}
		s.writeValue(x(s))
	}
}

// excuseUnknown recovers from a template error if a variable is not available yet, since that may be the cause. It must be
// deferred.
func (s *scope) excuseUnknown() {
	if !s.IsUnknown() {
		return
	}
	if p := recover(); p != nil {
		if _, isMistake := p.(*py.Error); !isMistake {
			panic(p)
		}
	}
}

func (p *parser) statement(opened int, ends []string) statement {
	name := p.name()
	parse := map[string]func(int) statement{
		"if": p.ifTag, "for": p.forTag, "set": p.setTag, "with": p.withTag, "filter": p.filterTag, "do": p.doTag,
		"macro": p.macroTag, "call": p.callTag, "include": p.includeTag, "import": p.importTag, "from": p.fromTag,
		"block": p.blockTag, "extends": p.extendsTag,
	}[name]
	switch isEnd := strings.HasPrefix(name, "end") || strings.HasPrefix(name, "el"); {
	case parse != nil:
		return parse(opened)
	case isEnd && len(ends) > 0:
		panic(py.Errorf("unexpected tag %q", name).Suggest("the open block takes " + strings.Join(ends, ", ")))
	case isEnd:
		panic(py.Errorf("unexpected tag %q: no block is open", name))
	case name == "break" || name == "continue":
		panic(py.Errorf("the tag %q is not supported", name).Suggest("select the items: {% for x in list if … %}"))
	}
	panic(py.Errorf("unknown tag %q", name).Suggest("use if, for, set, with, filter, do, macro, call, include, import, from, block, extends or raw"))
}

func (p *parser) ifTag(opened int) statement {
	at := place{p.file, p.peek().at}
	condition := p.tuple(p.expression)
	p.endTag()
	then, end := p.body(opened, "elif", "else", "endif")
	otherwise := func(*scope) {}
	switch end {
	case "elif":
		otherwise = p.ifTag(opened)
	case "else":
		otherwise = p.enclosed(opened, "endif")
	default:
		p.endTag()
	}
	return func(s *scope) {
		s.place = at
		holds := py.Truth(condition(s))
		s.trace(strconv.FormatBool(holds))
		if holds {
			then(s)
		} else {
			otherwise(s)
		}
	}
}

func (p *parser) doTag(int) statement {
	x := p.tuple(p.expression)
	p.endTag()
	return func(s *scope) { x(s) }
}

// target is the left side of an assignment: one variable, or several to unpack into.
type target func(*scope, py.Value)

func (p *parser) target() target {
	defer p.descend()()
	first := p.singleTarget()
	if !p.sees(",") {
		return first
	}
	targets := []target{first}
	for p.skip(",") && !p.sees(")", "in", "=") {
		targets = append(targets, p.singleTarget())
	}
	return func(s *scope, v py.Value) {
		for i, item := range py.Unpack(s.iterable(v), len(targets)) {
			targets[i](s, item)
		}
	}
}

func (p *parser) singleTarget() target {
	if p.skip("(") {
		t := p.target()
		p.expect(")")
		return t
	}
	name := p.name()
	if !p.skip(".") {
		return func(s *scope, v py.Value) { s.set(name, v) }
	}
	attribute := p.name()
	return func(s *scope, v py.Value) {
		o, ok := py.Defined(s.lookup(name)).(*py.Object)
		if !ok || o.Set == nil {
			panic(py.Errorf("%s is not a namespace", name).Suggest("create it with {% set " + name + " = namespace() %}"))
		}
		o.Set(attribute, v)
	}
}

func (p *parser) setTag(opened int) statement {
	first := p.peek()
	assign := p.target()
	defer p.mention(first.text, !strings.Contains(p.file.text[first.at:p.tokens[0].at], ".")) // deferred, because the right side is read first
	var x expression
	if p.skip("=") {
		x = p.tuple(p.expression)
		p.endTag()
	} else {
		var body statement
		x = p.filters(func(s *scope) py.Value { return s.inner().buffer(body) })
		body = p.enclosed(opened, "endset")
	}
	return func(s *scope) { assign(s, x(s)) }
}

func (p *parser) filterTag(opened int) statement {
	var body statement
	x := p.filters(p.filter(func(s *scope) py.Value { return s.inner().buffer(body) }))
	body = p.enclosed(opened, "endfilter")
	return func(s *scope) {
		if v := x(s); !py.Is[py.Str](v) && s.Rules.ChooseNative() {
			s.writeValue(v)
		} else {
			s.write(py.Text(v))
		}
	}
}

func (p *parser) withTag(opened int) statement {
	var targets []target
	var values []expression
	for p.peek().kind != tagEnd && (targets == nil || p.skip(",")) {
		targets = append(targets, p.target())
		p.expect("=")
		values = append(values, p.expression())
	}
	body := p.enclosed(opened, "endwith")
	return func(s *scope) {
		inner := s.inner()
		for i, v := range s.evaluate(values) {
			targets[i](inner, v)
		}
		body(inner)
	}
}

type forLoop struct {
	place
	assign          target
	condition       expression // may be nil
	body, otherwise statement
	recursive       bool
}

func (p *parser) forTag(opened int) statement {
	f := &forLoop{place: place{p.file, opened}, assign: p.target(), otherwise: func(*scope) {}}
	p.expect("in")
	p.inLoopItems = true
	items := p.tuple(p.or)
	p.inLoopItems = false
	if p.skip("if") {
		f.condition = p.expression()
	}
	f.recursive = p.skip("recursive")
	p.endTag()
	var end string
	if f.body, end = p.body(opened, "else", "endfor"); end == "else" {
		f.otherwise = p.enclosed(opened, "endfor")
	} else {
		p.endTag()
	}
	return func(s *scope) { f.run(s, items(s), 0) }
}

func (f *forLoop) run(s *scope, over py.Value, depth int) {
	source, ok := over.(*py.List) // not copied, because the loop body may append to it
	if !ok {
		source = py.NewList(slices.Clone(py.Items(s.iterable(over)))...)
	}
	l := &loop{forLoop: f, outer: s, source: source, depth: depth}
	object := &py.Object{What: "the loop", Get: l.attribute}
	if f.recursive {
		object.Call = func(a py.Args) py.Value {
			return s.inner().buffer(func(s *scope) { f.run(s, a.Bind("items").At(0), depth+1) })
		}
	}
	for ; l.has(l.index); l.index++ {
		inner := s.inner()
		s.place = f.place
		f.assign(inner, l.items[l.index])
		inner.set("loop", object)
		f.body(inner)
	}
	if l.index == 0 {
		f.otherwise(s.inner())
	}
}

// loop is one execution of a for tag. It evaluates each item's `if` condition as late as possible, because the body may
// change what the condition reads.
type loop struct {
	*forLoop
	outer        *scope
	source       *py.List
	tested       int        // number of source items tested so far
	items        []py.Value // items that passed the condition
	index, depth int
	last         py.Value // arguments of the previous loop.changed() call
}

func (l *loop) has(i int) bool {
	for ; len(l.items) <= i && l.tested < len(l.source.Items); l.tested++ {
		if item := l.source.Items[l.tested]; l.condition == nil || l.passes(item) {
			l.items = append(l.items, item)
		}
	}
	return i >= 0 && i < len(l.items)
}

func (l *loop) passes(item py.Value) bool {
	inner, before := l.outer.inner(), l.outer.place
	inner.place = l.place
	l.assign(inner, item)
	passes := py.Truth(l.condition(inner))
	inner.place = before
	return passes
}

func (l *loop) length() int {
	l.has(len(l.source.Items))
	return len(l.items)
}

func (l *loop) attribute(name string) py.Value {
	base, fromZero := strings.CutSuffix(name, "0")
	first := 1
	if fromZero {
		first = 0
	}
	switch base {
	case "index":
		return py.Int(l.index + first)
	case "revindex":
		return py.Int(l.length() - l.index - 1 + first)
	case "depth":
		return py.Int(l.depth + first)
	}
	switch name {
	case "first":
		return py.Bool(l.index == 0)
	case "last":
		return py.Bool(!l.has(l.index + 1))
	case "length":
		return py.Int(l.length())
	case "previtem":
		return l.item(l.index - 1)
	case "nextitem":
		return l.item(l.index + 1)
	case "cycle":
		return &py.Func{Name: name, Call: l.cycle}
	case "changed":
		return &py.Func{Name: name, Call: l.changed}
	}
	return nil
}

func (l *loop) item(i int) py.Value {
	if !l.has(i) {
		return nil
	}
	return l.items[i]
}

func (l *loop) cycle(a py.Args) py.Value {
	if len(a.List) == 0 {
		panic(py.Errorf("cycle has no values"))
	}
	return a.List[l.index%len(a.List)]
}

func (l *loop) changed(a py.Args) py.Value {
	before := l.last
	l.last = py.NewTuple(a.List...)
	return py.Bool(before == nil || !py.Equal(before, l.last))
}

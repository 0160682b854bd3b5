package jinja

import (
	"slices"
	"strconv"

	py "github.com/settle-cm/settle/manifests/internal/ansible/jinja/python"
)

// expression is a compiled Jinja expression.
type expression func(*scope) py.Value

// parser compiles tokens into closures.
type parser struct {
	*place // position of the last token peeked at
	tokens []token
	depth  int
	names  map[string]bool // variables that the current macro reads
	unit   *unit

	frame    frame
	inBranch bool // inside an if branch of the current frame

	inLoopItems bool // parsing the expression after "in" in a for tag
}

// mention records the first read or assignment of a variable in the current frame.
func (p *parser) mention(name string, sets bool) {
	if _, known := p.frame[name]; !known {
		p.frame[name] = sets && !p.inBranch
	}
}

// enter begins an if branch or a new frame, and returns a function that ends it.
func (p *parser) enter(isBranch bool) func() {
	outer, inBranch, leave := p.frame, p.inBranch, p.descend()
	if p.inBranch = isBranch; !isBranch {
		p.frame = frame{}
	}
	return func() {
		p.frame, p.inBranch = outer, inBranch
		leave()
	}
}

func (p *parser) peek() token {
	p.at = p.tokens[0].at
	return p.tokens[0]
}

func (p *parser) next() token {
	t := p.peek()
	if t.kind != endOfFile {
		p.tokens = p.tokens[1:]
	}
	return t
}

// sees reports whether the next token is one of these words or operators.
func (p *parser) sees(texts ...string) bool {
	t := p.peek()
	return (t.kind == word || t.kind == operator) && slices.Contains(texts, t.text)
}

// skip consumes the next tokens if they are these words or operators, in this order.
func (p *parser) skip(texts ...string) bool {
	before := p.tokens
	for _, text := range texts {
		if !p.sees(text) {
			p.tokens = before
			return false
		}
		p.next()
	}
	return true
}

func (p *parser) unexpected(want string) *py.Error {
	return py.Errorf("want %s, got %q", want, p.peek().text)
}

func (p *parser) expect(text string) {
	if !p.skip(text) {
		panic(p.unexpected(strconv.Quote(text)))
	}
}

func (p *parser) name() string {
	if p.peek().kind != word {
		panic(p.unexpected("a name"))
	}
	return p.next().text
}

// descend increments the nesting depth, and returns a function that decrements it.
func (p *parser) descend() func() {
	if p.depth++; p.depth > maxDepth {
		panic(py.Errorf("the template is nested more than %d deep", maxDepth))
	}
	return func() { p.depth-- }
}

// tuple parses a single expression, or several comma-separated expressions as a tuple.
func (p *parser) tuple(item func() expression) expression {
	first := item()
	if !p.sees(",") {
		return first
	}
	items := []expression{first}
	for p.skip(",") && !p.sees(")") && p.peek().kind != tagEnd {
		items = append(items, item())
	}
	return func(s *scope) py.Value { return py.NewTuple(s.evaluate(items)...) }
}

func (p *parser) expression() expression {
	defer p.descend()()
	x := p.or()
	for p.skip("if") {
		then, condition := x, p.or()
		otherwise := constant(&py.Undefined{Lenient: true})
		if p.skip("else") {
			otherwise = p.expression()
		}
		x = func(s *scope) py.Value {
			if py.Truth(condition(s)) {
				return then(s)
			}
			return otherwise(s)
		}
	}
	return x
}

func constant(v py.Value) expression { return func(*scope) py.Value { return v } }

func (p *parser) or() expression {
	return p.logic("or", func() expression { return p.logic("and", p.not) })
}

func (p *parser) logic(operator string, operand func() expression) expression {
	x := operand()
	for p.skip(operator) {
		left, right, decides := x, operand(), operator == "or"
		x = func(s *scope) py.Value {
			if v := left(s); py.Truth(v) == decides {
				return v
			}
			return right(s)
		}
	}
	return x
}

func (p *parser) not() expression {
	if !p.skip("not") {
		return p.comparison()
	}
	defer p.descend()()
	return negate(p.not())
}

func negate(x expression) expression {
	return func(s *scope) py.Value { return py.Bool(!py.Truth(x(s))) }
}

// comparison parses a chain such as a < b <= c.
func (p *parser) comparison() expression {
	first := p.arithmetic(0)
	var compare []func(a, b py.Value) bool
	var operands []expression
	for {
		if p.skip("not", "in") {
			compare = append(compare, py.Comparison("not in"))
		} else if p.sees("==", "!=", "<", "<=", ">", ">=", "in") {
			compare = append(compare, py.Comparison(p.next().text))
		} else {
			break
		}
		operands = append(operands, p.arithmetic(0))
	}
	if operands == nil {
		return first
	}
	return func(s *scope) py.Value {
		left := first(s)
		for i, operand := range operands {
			right := operand(s)
			if !compare[i](left, right) {
				return py.Bool(false)
			}
			left = right
		}
		return py.Bool(true)
	}
}

// precedence lists the arithmetic operators, lowest precedence first. All are left-associative.
var precedence = [][]string{{"+", "-"}, {"~"}, {"*", "/", "//", "%"}, {"**"}}

func (p *parser) arithmetic(level int) expression {
	if level == len(precedence) {
		return p.filters(p.unary())
	}
	x := p.arithmetic(level + 1)
	for p.sees(precedence[level]...) {
		x = compute(p.next().text, x, p.arithmetic(level+1))
	}
	return x
}

func compute(operator string, left, right expression) expression {
	return func(s *scope) py.Value {
		a, b := left(s), right(s)
		return s.derive(adoptLike(py.Arithmetic(operator, a, b), a, b), a, py.Args{List: []py.Value{b}})
	}
}

func (p *parser) unary() expression {
	if !p.sees("-", "+") {
		return p.postfix(p.primary())
	}
	defer p.descend()()
	sign := py.Int(1)
	if p.next().text == "-" {
		sign = -1
	}
	x := p.unary()
	return compute("*", constant(sign), func(s *scope) py.Value {
		v := x(s)
		if _, ok := py.Number(v); !ok {
			panic(py.Want("a number after the sign", v))
		}
		return v
	})
}

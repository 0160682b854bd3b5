package condition

import (
	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// inventory.hosts[HOST].facts.NAME is compiled to a function call, so that facts are read lazily. The hosts are known only
// during evaluation, and a fact missing on any other host must not be an error.

// Internal names for rewritten fact lookups. The space keeps them from colliding with user identifiers.
const (
	readFact   = "read fact"
	factReader = "fact reader"
)

// FactReader returns the fact path[0] of a host. The rest of path is the part of the fact that the expression needs.
type FactReader func(host string, path []string) (any, *model.Advice)

// ReadsFacts reports whether the expression reads a fact under inventory.hosts. If so, call WithFacts before evaluating it.
func (c *Condition) ReadsFacts() bool { return c.checker.facts != nil }

// WithFacts returns a copy of the condition that uses read for the facts under inventory.hosts.
func (c *Condition) WithFacts(read FactReader) *Condition {
	checker := *c.checker
	checker.readFact = read
	return &Condition{c.program, &checker}
}

// NamesFact reports whether a path below inventory begins with hosts.HOST.facts.NAME. Computed path elements are "".
func NamesFact(path []string) bool {
	if len(path) < 4 || path[3] == "" {
		return false
	}
	return path[0] == "hosts" && path[2] == "facts"
}

// visitFact validates and records a fact lookup. step is the node with the fact's name, and names is the path from that
// name on.
func (c *checker) visitFact(step *ast.MemberNode, names []string) {
	if mistake := c.names.CheckFact(names[0]); mistake != nil {
		c.refuse(step.Property, mistake.Message, mistake.Suggestion)
	}
	if c.facts == nil {
		c.facts = factCalls{}
	}
	c.facts[step.Location().From] = names
}

// factCalls maps the source offset of each fact lookup to its path, which starts with the fact's name.
type factCalls map[int][]string

// Visit implements ast.Visitor.
func (f factCalls) Visit(at *ast.Node) {
	n, isStep := (*at).(*ast.MemberNode)
	if !isStep || f[n.Location().From] == nil {
		return
	}
	if _, path := splitPath(n); len(path) == 4 {
		ast.Patch(at, newCall(readFact, &ast.IdentifierNode{Value: factReader}, path[1].Property, &ast.IntegerNode{Value: n.Location().From}))
	}
}

func (f factCalls) options(text string) []expr.Option {
	if f == nil {
		return nil
	}
	return []expr.Option{expr.Patch(f), expr.Function(readFact, func(params ...any) (any, error) {
		read, _ := params[0].(FactReader)
		host, _ := value.Text(params[1])
		place, _ := params[2].(int)
		v, mistake := read(host, f[place])
		if mistake != nil {
			line, column := placeOf(text, place)
			return nil, &Error{Line: line, Column: column, Advice: *mistake}
		}
		return v, nil
	})}
}

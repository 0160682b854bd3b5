package condition

import (
	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Code reads inventory.hosts[HOST].facts.NAME through a call. Only the evaluation knows which hosts
// it comes to, and a value that is missing for any other host must not count.

// The names that factCalls adds. No name in a condition has a space.
const (
	readFact   = "read fact"
	factReader = "fact reader"
)

// FactReader returns the fact of a host that begins a path. The other steps say which part the code needs.
type FactReader func(host string, path []string) (any, *model.Advice)

// ReadsFacts reports whether the code names a fact under inventory.hosts. It then needs WithFacts.
func (c *Condition) ReadsFacts() bool { return c.checker.facts != nil }

// WithFacts returns the condition with a reader for the facts under inventory.hosts.
func (c *Condition) WithFacts(read FactReader) *Condition {
	checker := *c.checker
	checker.readFact = read
	return &Condition{c.program, &checker}
}

// NamesFact reports whether a path below inventory begins with hosts.HOST.facts.NAME. A computed step is "".
func NamesFact(path []string) bool {
	if len(path) < 4 || path[3] == "" {
		return false
	}
	return path[0] == "hosts" && path[2] == "facts"
}

// visitFact notes the step with the name of a fact. names are those from that step on.
func (c *checker) visitFact(step *ast.MemberNode, names []string) {
	if mistake := c.names.CheckFact(names[0]); mistake != nil {
		c.refuse(step.Property, mistake.Message, mistake.Suggestion)
	}
	if c.facts == nil {
		c.facts = factCalls{}
	}
	c.facts[step.Location().From] = names
}

// factCalls has the paths from the name of a fact on, by the place of that step in the text.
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

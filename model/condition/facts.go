package condition

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/expr-lang/expr/ast"

	"github.com/settle-cm/settle/model"
)

// factValues maps other tools' values of a fact to those of settle. All values of these
// facts are in lower case.
var factValues = map[string]map[string]string{
	"os":           {"macos": "darwin", "osx": "darwin"},
	"arch":         {"x86_64": "amd64", "x64": "amd64", "aarch64": "arm64", "i386": "386", "i686": "386", "armhf": "arm", "armv7l": "arm"},
	"family":       {"redhat": "rhel", "centos": "rhel", "fedora": "rhel", "rocky": "rhel", "almalinux": "rhel", "ubuntu": "debian"},
	"distribution": {"redhat": "rhel", "archlinux": "arch"},
}

// warnOfFacts refuses comparisons with a value that a fact never has. It only warns if the expression has the right value too,
// as in host.family in ["debian", "ubuntu"].
func (c *checker) warnOfFacts(n *ast.BinaryNode) {
	switch n.Operator {
	case "==", "!=":
		c.warnOfFact(n.Left, n.Right)
		c.warnOfFact(n.Right, n.Left)
	case "in":
		if list, ok := n.Right.(*ast.ArrayNode); ok {
			c.warnOfFact(n.Left, list.Nodes...)
		}
	}
}

func (c *checker) warnOfFact(fact ast.Node, texts ...ast.Node) {
	member, ok := fact.(*ast.MemberNode)
	if !ok || member.Node.String() != "host" {
		return
	}
	name, _ := member.Property.(*ast.StringNode)
	if name != nil && c.names.IsDeclaredFact != nil && c.names.IsDeclaredFact(name.Value) {
		return
	}
	for _, n := range texts {
		text, ok := n.(*ast.StringNode)
		if !ok || name == nil || factValues[name.Value] == nil || text.Value == c.hosts[name.Value] { // a fact may be given
			continue
		}
		lower := strings.ToLower(text.Value)
		meant := cmp.Or(factValues[name.Value][lower], lower)
		if meant == text.Value {
			continue
		}
		advice := model.Advice{Message: fmt.Sprintf("host.%s is never %q", name.Value, text.Value), Suggestion: fmt.Sprintf("write %q", meant)}
		if !strings.Contains(c.text, `"`+meant+`"`) && !strings.Contains(c.text, "'"+meant+"'") {
			c.refuse(text, advice.Message, advice.Suggestion)
			continue
		}
		line, column := placeOf(c.text, text.Location().From)
		c.warnings = append(c.warnings, Error{Line: line, Column: column, Advice: advice})
	}
}

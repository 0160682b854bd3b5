package expressions

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

var (
	bracedVariable = model.Pattern(`\$\{(\w+)\}`)
	scriptOption   = model.Pattern(`^-\w*c$`) // as in sh -ec
)

// maxScript is the length of the longest argument that Linux passes to a program. It bounds the recursion of the parser.
const maxScript = 128 << 10

// readers are the shell's commands that set the variables which their arguments name.
var readers = []string{"read", "getopts", "mapfile", "readarray"}

// FindUnsetInScript returns the declared variables that a command line reads as ${NAME}, and does not set. If usesShell is
// false, no shell reads the line itself, so only a script after sh -c counts. A line that does not parse has no such variables.
func (n Names) FindUnsetInScript(script string, usesShell bool) []string {
	isDeclared := func(match []string) bool { return n.IsDeclared(match[1]) }
	if len(script) > maxScript || !slices.ContainsFunc(bracedVariable().FindAllStringSubmatch(script, -1), isDeclared) {
		return nil
	}
	found := shellVariables{isSet: map[string]bool{}}
	found.scan(script, usesShell)
	names := slices.DeleteFunc(found.read, func(name string) bool { return found.isSet[name] || !n.IsDeclared(name) })
	slices.Sort(names)
	return slices.Compact(names)
}

// shellVariables has the variables of a script, and of the scripts that it passes to sh -c.
type shellVariables struct {
	read  []string // as ${NAME}, without an operator such as :-
	isSet map[string]bool
}

func (s *shellVariables) scan(script string, usesShell bool) {
	tree, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil {
		return
	}
	syntax.Walk(tree, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.ParamExp:
			if usesShell && node.Param != nil {
				s.addExpansion(node)
			}
		case *syntax.Assign:
			if node.Name != nil {
				s.isSet[node.Name.Value] = true
			}
		case *syntax.WordIter:
			s.isSet[node.Name.Value] = true
		case *syntax.BinaryArithm:
			if word, isWord := node.X.(*syntax.Word); isWord && node.Op == syntax.Assgn {
				s.isSet[word.Lit()] = true
			}
		case *syntax.CallExpr:
			s.addRead(node.Args)
			s.scanInner(script, node.Args, usesShell)
		}
		return true
	})
}

func (s *shellVariables) addExpansion(x *syntax.ParamExp) {
	name := x.Param.Value
	switch {
	case x.Exp != nil && (x.Exp.Op == syntax.AssignUnset || x.Exp.Op == syntax.AssignUnsetOrNull):
		s.isSet[name] = true
	case int(x.End().Offset()-x.Pos().Offset()) == len("${"+name+"}") && x.Exp == nil:
		s.read = append(s.read, name)
	}
}

// addRead records the variables that a command such as read or printf -v sets.
func (s *shellVariables) addRead(words []*syntax.Word) {
	if len(words) > 2 && words[0].Lit() == "printf" && words[1].Lit() == "-v" {
		s.isSet[words[2].Lit()] = true
	}
	if len(words) > 0 && slices.Contains(readers, words[0].Lit()) {
		for _, word := range words[1:] {
			s.isSet[word.Lit()] = true
		}
	}
}

// scanInner scans the script that a command passes to sh -c. Earlier words such as those of `env NAME=1 sh -c` set variables.
func (s *shellVariables) scanInner(outer string, words []*syntax.Word, usesShell bool) {
	shell := slices.IndexFunc(words, func(w *syntax.Word) bool { return strings.HasSuffix(w.Lit(), "sh") })
	if shell < 0 {
		return
	}
	option := slices.IndexFunc(words[shell:len(words)-1], func(w *syntax.Word) bool { return scriptOption().MatchString(w.Lit()) })
	if option < 0 {
		return
	}
	for _, word := range words[:shell+option] {
		if literal, isLiteral := word.Parts[0].(*syntax.Lit); isLiteral && strings.Contains(literal.Value, "=") {
			name, _, _ := strings.Cut(literal.Value, "=")
			s.isSet[name] = true
		}
	}
	parts := words[shell+option+1].Parts
	if len(parts) != 1 {
		return
	}
	switch quoted := parts[0].(type) {
	case *syntax.SglQuoted:
		s.scan(quoted.Value, true)
	case *syntax.DblQuoted:
		if !usesShell { // otherwise the outer shell expands the variables
			s.scan(outer[quoted.Left.Offset()+1:quoted.Right.Offset()], true)
		}
	}
}

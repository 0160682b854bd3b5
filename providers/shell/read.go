package shell

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// maxShellWords is how many words may precede the text of a shell, as in env bash -e -u -o pipefail -c.
const maxShellWords = 12

// CallsRead reports whether argv starts a shell whose text calls `read` or `select` on the shell's standard input, as a prompt
// does. A `read` in a loop, after a pipe, or with a redirected input processes data and does not count. Scripts that the
// text starts are not examined.
func CallsRead(argv []string) bool {
	text, variants := findText(argv)
	mayPrompt := strings.Contains(text, "read") || strings.Contains(text, "select")
	return mayPrompt && textCallsRead(text, variants)
}

// findText returns the text that argv passes to a known shell, and the languages of that shell. The text is "" for other programs.
func findText(argv []string) (text string, variants []syntax.LangVariant) {
	for at := 2; at < min(len(argv), maxShellWords); at++ {
		if variants, err := languagesOf(argv[:at]); err == nil {
			return argv[at], variants
		}
	}
	return "", nil
}

func textCallsRead(text string, variants []syntax.LangVariant) bool {
	for _, variant := range variants {
		if file, err := syntax.NewParser(syntax.Variant(variant)).Parse(strings.NewReader(text), ""); err == nil {
			search := readSearch{functions: map[string]*syntax.Stmt{}}
			syntax.Walk(file, search.visit)
			return search.isFound
		}
	}
	return false
}

// readSearch walks the parts of a text that use the shell's own standard input.
type readSearch struct {
	functions    map[string]*syntax.Stmt // the bodies that are declared, and not yet searched
	isRedirected bool                    // `exec <FILE` has replaced the input
	isFound      bool
}

// visit reports whether the children of node have to be searched.
func (s *readSearch) visit(node syntax.Node) bool {
	if s.isFound || s.isRedirected {
		return false
	}
	switch node := node.(type) {
	case *syntax.WhileClause, *syntax.CoprocClause:
		return false
	case *syntax.ForClause:
		s.isFound = node.Select
		return false
	case *syntax.BinaryCmd:
		if node.Op == syntax.Pipe || node.Op == syntax.PipeAll {
			syntax.Walk(node.X, s.visit) // only the left side has the shell's input
			s.isRedirected = false       // that side is a subshell
			return false
		}
	case *syntax.Stmt:
		if slices.ContainsFunc(node.Redirs, redirectsInput) {
			call, _ := node.Cmd.(*syntax.CallExpr)
			s.isRedirected = call != nil && slices.Equal(literalTexts(call.Args), []string{"exec"})
			return false
		}
		return !node.Background
	case *syntax.FuncDecl:
		if node.Name != nil {
			s.functions[node.Name.Value] = node.Body
		}
		return false
	case *syntax.CallExpr:
		s.visitCall(literalTexts(node.Args))
	}
	return true
}

// visitCall looks at a simple command, and at the body of the function that it calls.
func (s *readSearch) visitCall(words []string) {
	if len(words) > 1 && (words[0] == "command" || words[0] == "builtin") {
		words = words[1:]
	}
	if len(words) == 0 {
		return
	}
	if body := s.functions[words[0]]; body != nil {
		delete(s.functions, words[0]) // it may call itself
		syntax.Walk(body, s.visit)
		return
	}
	s.isFound = words[0] == "read" && !slices.ContainsFunc(words[1:], isDescriptorOption)
}

// isDescriptorOption reports whether an argument of `read` has the option -u, which names another input.
func isDescriptorOption(word string) bool {
	return strings.HasPrefix(word, "-") && strings.HasPrefix(strings.TrimLeft(word, "-ers"), "u")
}

func redirectsInput(r *syntax.Redirect) bool {
	if r.N != nil {
		return r.N.Value == "0"
	}
	return strings.HasPrefix(r.Op.String(), "<")
}

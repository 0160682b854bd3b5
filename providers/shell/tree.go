package shell

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

// parseText returns the syntax tree of a text, or nil if the text is too large for the parser, or valid in neither bash nor POSIX.
func parseText(text string) *syntax.File {
	if checkSize(text, model.Placeholder{}) != nil {
		return nil
	}
	parser, _ := parsers.Get().(*syntax.Parser)
	defer parsers.Put(parser)
	file, err := parser.Parse(strings.NewReader(text), "")
	if err != nil {
		file, err = syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(text), "")
	}
	if err != nil {
		return nil
	}
	return file
}

// contains reports whether node or a node below it matches.
func contains(node syntax.Node, matches func(syntax.Node) bool) (isFound bool) {
	syntax.Walk(node, func(node syntax.Node) bool {
		isFound = isFound || matches(node)
		return !isFound
	})
	return isFound
}

// prefixes are programs and builtins that start the command in their arguments.
var prefixes = []string{"builtin", "command", "env", "sudo"}

// takesValue matches the options of sudo and env whose value is the next word.
var takesValue = model.Pattern(`^(-[EHin]*[ug]|--user|--group|--unset)$`)

// splitCall returns the program of a simple command, without its directory and without prefixes such as sudo, and its
// arguments. The program is "" for any other node.
func splitCall(node syntax.Node) (program string, args []string) {
	call, ok := node.(*syntax.CallExpr)
	if !ok {
		return "", nil
	}
	words := literalTexts(call.Args)
	for i, word := range words {
		isOfPrefix := i > 0 && (strings.HasPrefix(word, "-") || strings.Contains(word, "=") || takesValue().MatchString(words[i-1]))
		if !isOfPrefix && !slices.Contains(prefixes, path.Base(word)) {
			return path.Base(word), words[i+1:]
		}
	}
	return "", nil
}

// findFirstProgram returns the program of the first simple command in node, or "".
func findFirstProgram(node syntax.Node) (program string) {
	contains(node, func(node syntax.Node) bool {
		program, _ = splitCall(node)
		return program != ""
	})
	return program
}

// calls reports whether node is a simple command with one of these programs.
func calls(node syntax.Node, programs ...string) bool {
	program, _ := splitCall(node)
	return slices.Contains(programs, program)
}

// containsAny reports whether text contains one of the parts.
func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// runsSeveral reports whether -e can end a text halfway.
func runsSeveral(file *syntax.File) bool {
	return contains(file, func(node syntax.Node) bool { return isList(node) || calls(node, ".", "source", "eval") })
}

// isList reports whether node itself runs several commands, so that -e can end it halfway. Commands that && or || join are no list.
func isList(node syntax.Node) bool {
	switch node := node.(type) {
	case *syntax.File:
		return len(node.Stmts) > 1
	case *syntax.Block:
		return len(node.Stmts) > 1
	case *syntax.Subshell:
		return len(node.Stmts) > 1
	case *syntax.CmdSubst:
		return len(node.Stmts) > 1
	case *syntax.ProcSubst:
		return len(node.Stmts) > 1
	case *syntax.IfClause:
		return len(node.Then) > 1 || node.Else != nil && isList(node.Else)
	case *syntax.CaseItem:
		return len(node.Stmts) > 1
	case *syntax.ForClause, *syntax.WhileClause:
		return true
	}
	return false
}

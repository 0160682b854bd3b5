package shell

import (
	"strings"
	"sync"

	"mvdan.cc/sh/v3/syntax"
)

// parsers saves the buffers of a new parser for each command of a large manifest.
var parsers = sync.Pool{New: func() any { return syntax.NewParser(syntax.Variant(syntax.LangBash)) }}

// ListCalls returns the words of each simple command in the text of the shell that argv starts. A word that the shell would
// expand is "". The list ends at the first `cd`, after which a relative path has another meaning. It is empty if argv starts
// no shell with a text, or if that text is not valid in bash.
func ListCalls(argv []string) (calls [][]string) {
	text, _ := findText(argv)
	if text == "" {
		return nil
	}
	parser, _ := parsers.Get().(*syntax.Parser)
	defer parsers.Put(parser)
	file, err := parser.Parse(strings.NewReader(text), "")
	if err != nil {
		return nil
	}
	hasMoved := false
	syntax.Walk(file, func(node syntax.Node) bool {
		if call, ok := node.(*syntax.CallExpr); ok && len(call.Args) > 0 && !hasMoved {
			words := make([]string, len(call.Args))
			for i, word := range call.Args {
				words[i] = unquote(word.Parts)
			}
			calls, hasMoved = append(calls, words), words[0] == "cd" || words[0] == "pushd"
		}
		return !hasMoved
	})
	return calls
}

// unquote returns a word without its quotes, or "" if it contains an expansion.
func unquote(parts []syntax.WordPart) (word string) {
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			word += part.Value
		case *syntax.SglQuoted:
			word += part.Value
		case *syntax.DblQuoted:
			inner := unquote(part.Parts)
			if inner == "" && len(part.Parts) > 0 {
				return ""
			}
			word += inner
		default:
			return ""
		}
	}
	return word
}

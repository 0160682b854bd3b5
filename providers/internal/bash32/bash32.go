// Package bash32 works around a bug of bash 3.2, which is /bin/sh and /bin/bash on macOS. Inside "$(…)", that shell takes an inner
// double quote for the end of the outer quotes, and so expands quoted braces: the value {"a":1,"b":2} becomes two words.
//
// Package proc calls [EscapeBraces] when it starts a process on macOS. Quoting values differently at load time would change the
// digests of commands that work, which would rerun them and void saved plans.
package bash32

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// maxText bounds the parser's stack.
const maxText = 128 << 10

// mayExpand matches a text with a command substitution before a brace.
var mayExpand = model.Pattern(`(?s)\$\(.*\{`)

// EscapeBraces returns argv with each quoted { inside "$(…)" written as \{ outside its quotes, which means the same to every shell.
// It returns argv itself unless the last word is a text for sh or bash.
func EscapeBraces(argv []string) []string {
	last := len(argv) - 1
	if last < 2 || !isShell(argv[:last]) {
		return argv
	}
	text := argv[last]
	if len(text) > maxText || !mayExpand().MatchString(text) {
		return argv
	}
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil {
		return argv // the shell reports the error
	}
	f := finder{text: text, quotes: map[int]byte{}}
	f.walk(file, false)
	var escaped []byte
	for i := range len(text) {
		if quote, ok := f.quotes[i]; ok {
			escaped = append(escaped, quote, '\\', text[i], quote)
		} else {
			escaped = append(escaped, text[i])
		}
	}
	return append(slices.Clone(argv[:last]), string(escaped))
}

// isShell reports whether words is a command such as `sh -c`, whose next argument is a script. words has at least two elements.
func isShell(words []string) bool {
	if path.Base(words[0]) == "env" {
		words = words[1:]
	}
	name := path.Base(words[0])
	return (name == "sh" || name == "bash") && shelltext.IsText(words[1:])
}

// finder collects the braces to escape.
type finder struct {
	text   string
	quotes map[int]byte // the quote around each byte to escape, by its offset
}

// walk finds the braces below root. isNested is true inside double quotes.
func (f *finder) walk(root syntax.Node, isNested bool) {
	syntax.Walk(root, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.SglQuoted:
			if isNested && !node.Dollar {
				f.mark(node, '\'')
			}
		case *syntax.DblQuoted:
			for _, part := range node.Parts {
				if _, isLiteral := part.(*syntax.Lit); isLiteral && isNested {
					f.mark(part, '"')
				}
				f.walk(part, true)
			}
			return false
		}
		return hasPlainQuoting(node)
	})
}

// hasPlainQuoting reports whether quotes and backslashes have their usual meaning in node. Package shell inserts no value
// anywhere else.
func hasPlainQuoting(node syntax.Node) bool {
	switch node := node.(type) {
	case *syntax.CmdSubst:
		return !node.Backquotes
	case *syntax.Redirect:
		return node.Op != syntax.Hdoc && node.Op != syntax.DashHdoc
	case *syntax.ParamExp, *syntax.ArithmExp, *syntax.ArithmCmd:
		return false
	}
	return true
}

// mark records the opening braces of a quoted literal. It also records a double quote inside single quotes, which would make
// bash misread the rest of the word.
func (f *finder) mark(literal syntax.Node, quote byte) {
	for i := int(literal.Pos().Offset()); i < int(literal.End().Offset()); i++ {
		switch {
		case f.text[i] == '\\' && quote == '"':
			i++
		case f.text[i] == '{', f.text[i] == '"':
			f.quotes[i] = quote
		}
	}
}

package shell

import (
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
)

// Numbered describes how a text reads the arguments of its shell with $1 to $9.
type Numbered struct {
	Highest int    // 0 if the text reads none
	HasMore bool   // the text can reach further arguments, as with shift or $*
	Blanked string // the text with model.PlaceholderByte in place of each such use
	Uses    int    // how many placeholders Blanked has
}

var numberedArgument = model.Pattern(`\$\{?[1-9]`)

// ReadNumbered finds the uses of $1 to $9. A function has its own arguments, and so has the rest of a text after `set -- WORDS`.
func ReadNumbered(text string) (found Numbered) {
	if !strings.Contains(text, "$") || !numberedArgument().MatchString(text) {
		return found
	}
	file := parseText(text)
	if file == nil {
		return found
	}
	var blanked strings.Builder
	end, isReplaced := uint(0), false
	syntax.Walk(file, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.FuncDecl:
			return false
		case *syntax.CallExpr:
			words := literalTexts(node.Args)
			isReplaced = isReplaced || replacesArguments(words)
			found.HasMore = found.HasMore || isReplaced || len(words) > 0 && words[0] == "shift"
		case *syntax.ParamExp:
			if !isReplaced && found.add(node) && node.Pos().Offset() >= end {
				blanked.WriteString(text[end:node.Pos().Offset()] + model.PlaceholderByte)
				end, found.Uses = node.End().Offset(), found.Uses+1
			}
		}
		return true
	})
	found.Blanked = blanked.String() + text[end:]
	return found
}

// add notes an expansion, and reports whether it reads a numbered argument.
func (n *Numbered) add(p *syntax.ParamExp) bool {
	if p.Param == nil {
		return false
	}
	n.HasMore = n.HasMore || strings.ContainsAny(p.Param.Value, "@*#")
	number, _ := strconv.Atoi(p.Param.Value) // 0 for a name
	n.Highest = max(n.Highest, number)
	return number > 0
}

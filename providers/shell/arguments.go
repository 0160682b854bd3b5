package shell

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// rereadingCommands are the shell builtins that evaluate their arguments as shell
// text, or as names of variables whose subscripts may hold commands. Package shelltext
// knows other programs.
var rereadingCommands = map[string]*reason{
	"eval": &inText, "trap": &inText, "alias": &inText, "let": &inArithmetic,
	"complete": &inText, "compgen": &inText, "bind": &inText, "fc": &inText, "functions": &inText, "sched": &inText,
	"declare": &inDeclaration, "typeset": &inDeclaration, "nameref": &inDeclaration, "integer": &inDeclaration,
	"unset": &inName, "read": &inName, "mapfile": &inName, "readarray": &inName, "getopts": &inName,
}

// assigningCommands are the builtins whose arguments are NAME=VALUE.
var assigningCommands = []string{"export", "readonly", "local"}

// assignmentPrefix matches the part of such an argument before its value.
var assignmentPrefix = model.Pattern(`^[A-Za-z_][A-Za-z0-9_]*\+?=`)

// checkArgument says why a command does not treat placeholder n as data.
func (w *walker) checkArgument(n int, parent, child syntax.Node) *reason {
	switch p := parent.(type) {
	case *syntax.Assign:
		if w.executed == nil {
			w.executed = findExecuted(w.stack[0])
		}
		return reasonIf(p.Name != nil && w.executed[p.Name.Value], &inText)
	case *syntax.DeclClause:
		switch {
		case !slices.Contains(assigningCommands, p.Variant.Value):
			return &inDeclaration
		case slices.ContainsFunc(p.Args, func(a *syntax.Assign) bool { return a.Name == nil }):
			return &inDeclaration // options, or what may become some
		}
	case *syntax.CallExpr:
		word, _ := child.(*syntax.Word)
		i := slices.Index(p.Args, word)
		if i < 0 {
			return nil // an assignment
		}
		if w.call != p {
			w.call, w.words = p, literalTexts(p.Args)
			w.reader = shelltext.NewReader(w.words)
		}
		front := w.text[child.Pos().Offset():w.at[n]]
		if why := w.refuseShellText(i, front); why != nil {
			return why
		}
		words := w.words
		for i > 0 && (words[0] == "command" || words[0] == "builtin" || strings.HasPrefix(words[0], "-")) {
			words, i = words[1:], i-1 // the command behind them
		}
		return w.checkBuiltin(words, i, front)
	}
	return nil
}

// findExecuted returns the variables that a text hands to eval or to another shell as
// commands, as in sh -c "$NAME". It does not follow a value through further variables.
func findExecuted(file syntax.Node) map[string]bool {
	names := map[string]bool{}
	addNames := func(node syntax.Node) bool {
		if p, ok := node.(*syntax.ParamExp); ok && p.Param != nil && p.Exp == nil {
			names[p.Param.Value] = true
		}
		_, isSubstitution := node.(*syntax.CmdSubst) // it may quote the value, as printf %q does
		return !isSubstitution
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		if call, ok := node.(*syntax.CallExpr); ok {
			words := literalTexts(call.Args)
			reader := shelltext.NewReader(words)
			for i, word := range words {
				if front, _, expands := strings.Cut(word, model.PlaceholderByte); expands && (words[0] == "eval" || reader(i, front) != "") {
					syntax.Walk(call.Args[i], addNames)
				}
			}
		}
		return true
	})
	return names
}

// programInVariable is the name that a shelltext.Reader returns for a variable before -c. It may be a shell, as in $SHELL -c,
// or a compiler, as in $CC -c.
const programInVariable = "a shell"

// refuseShellText refuses an argument that another shell reads as text.
func (w *walker) refuseShellText(i int, front string) *reason {
	program := w.reader(i, strings.TrimLeft(front, `"'`))
	if program == "" {
		return nil
	}
	_, way := shelltext.Advise(program, "EXPR") // the place serves every resource with this text
	if program == programInVariable {
		way = "write RAW if the value is several arguments, such as flags for $CC; for a shell, " + way
	}
	return &reason{inText.where, way}
}

// checkBuiltin judges argument i of the builtins that do more than read it, by the other
// words and by the text before the value in the same word. Argument 0 is the name itself.
func (w *walker) checkBuiltin(words []string, i int, front string) *reason {
	switch name := words[0]; {
	case i == 0:
		return nil
	case rereadingCommands[name] != nil:
		return rereadingCommands[name]
	case slices.Contains(assigningCommands, name) && !assignmentPrefix().MatchString(front):
		return &inName
	case name == "printf":
		return checkPrintf(words, i, front)
	case name == "test" || name == "[" || name == posixTest:
		return w.checkTest(words, i)
	}
	return nil
}

// checkPrintf refuses the name behind -v and the format.
func checkPrintf(words []string, i int, front string) *reason {
	switch {
	case words[i-1] == "-v", i == 1 && strings.HasPrefix(front, "-v"):
		return &inName
	case i == 1 && strings.Trim(front, `"'`) == "":
		return &inFormat
	}
	return nil
}

// checkTest refuses names, operands behind a possible operator, and operands that
// ksh evaluates as numbers.
func (w *walker) checkTest(words []string, i int) *reason {
	before := words[i-1]
	switch {
	case before == "-v", before == "-R":
		return &inName
	case strings.HasPrefix(before, standIn), strings.HasPrefix(before, model.PlaceholderByte):
		return &inTest
	case w.language == syntax.LangMirBSDKorn && (isComparison(before) || i+1 < len(words) && isComparison(words[i+1])):
		return &inArithmetic
	}
	return nil
}

func isComparison(operator string) bool {
	return slices.Contains([]string{"-eq", "-ne", "-lt", "-le", "-gt", "-ge"}, operator)
}

func literalTexts(words []*syntax.Word) []string {
	texts := make([]string, len(words))
	for i, word := range words {
		if texts[i] = literalText(word); texts[i] == standIn {
			texts[i] = model.PlaceholderByte // a value is as unknown as an expansion: it may name a shell
		}
	}
	return texts
}

// literalText returns the text of a word, with a placeholder for each expansion.
func literalText(word *syntax.Word) string {
	var b strings.Builder
	add := func(parts []syntax.WordPart) {
		for _, part := range parts {
			switch part := part.(type) {
			case *syntax.Lit:
				b.WriteString(strings.ReplaceAll(part.Value, `\`, ""))
			case *syntax.SglQuoted:
				b.WriteString(part.Value)
			default:
				b.WriteString(model.PlaceholderByte) // anything
			}
		}
	}
	for _, part := range word.Parts {
		if quoted, ok := part.(*syntax.DblQuoted); ok {
			add(quoted.Parts)
		} else {
			add([]syntax.WordPart{part})
		}
	}
	return b.String()
}

package shell

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/shelltext"
)

// reason explains why a value is not allowed in a place, and suggests another way. The words
// EXPR, RAW and ENVIRONMENT in it are replaced by the expression in that form.
type reason struct{ where, way string }

const (
	useEnvironment = "ENVIRONMENT"
	useRaw         = "write RAW if a value may be part of the command itself"
)

var (
	inComment    = reason{"in a comment, which a newline would end", "take it out"}
	inHeredoc    = reason{"in a here-document", useEnvironment}
	inBackquotes = reason{"in backquotes", "write $(…) for them"}
	inArithmetic = reason{"in arithmetic, where a text can be made to run commands", "write RAW where it is a number and nothing else: declare it with type: int"}
	inParameter  = reason{"in a parameter expansion", useEnvironment}
	inName       = reason{"in a name", useRaw}
	inDollar     = reason{"in quotes with a $ in front", "take the $ away"}
	inGlob       = reason{"in an extended glob", useEnvironment}
	behindEscape = reason{`behind a \`, "take the \\ away, or write $EXPR for the text itself"}
	behindTilde  = reason{"behind a ~, which then means no home directory", "write the home directory out"}
	// bash expands what its quotes have already been taken from, where it is no number
	behindDuplicate = reason{"behind >& or <&, which bash reads twice", "write > EXPR 2>&1 for a file, RAW for a number"}
	inDeclaration   = reason{"where declare may evaluate it", "assign it first, as NAME=EXPR, and declare it without a value"}
	inTest          = reason{"in a test behind what may turn out to be an operator", "write the operator out"}
	inFormat        = reason{"where printf reads its format and its options", "write printf '%s' EXPR"}
	inInput         = reason{"in the input of a program that reads it as commands", "write the commands without it and give it as an argument: sh -s EXPR"}
	inText          = reason{"in a text that is read as a command again", "write the text without it and give it as an argument: sh -c 'echo \"$1\"' sh EXPR"}
)

// newPlaceError returns the error for placeholder n, which cannot be filled.
func (f *form) newPlaceError(n int, why reason) error {
	h := f.placeholders[n]
	way := strings.NewReplacer(`NAME: "EXPR"`, "NAME: "+strconv.Quote(h.Expr), "EXPR", h.Expr,
		"RAW", strings.Replace(h.Expr, "${", "${raw.", 1),
		useEnvironment, environment(h, `as "$NAME" there`)).Replace(why.way)
	return model.NewAdvice(h.Expr+" stands "+why.where+": its value cannot be kept as data there", way)
}

// environment returns the advice that fits most places. It quotes the expression, because YAML allows no bare brace inside {}.
func environment(h model.Placeholder, how string) string {
	return "set environment: {NAME: " + strconv.Quote(h.Expr) + "} and write it " + how
}

// walker finds the place of each placeholder in a parsed text.
type walker struct {
	*form
	language syntax.LangVariant
	stack    []syntax.Node // from the file down to the current node
	found    []place
	seen     []bool
	err      error // the first placeholder that is refused, in the order of the text
	first    int   // its number, or -1 if err is a syntax error, which takes precedence

	call   *syntax.CallExpr // the last command that was looked at, with its words
	words  []string
	reader shelltext.Reader

	executed map[string]bool // the result of findExecuted, nil before the first assignment
}

// visit looks at one node. The parser calls it with nil at the end of a node.
func (w *walker) visit(node syntax.Node) bool {
	if node == nil {
		w.stack = w.stack[:len(w.stack)-1]
		return true
	}
	switch leaf := node.(type) {
	case *syntax.Lit, *syntax.SglQuoted, *syntax.Comment:
		start, end := int(leaf.Pos().Offset()), int(leaf.End().Offset())
		n, _ := slices.BinarySearch(w.at, start)
		for ; n < len(w.at) && w.at[n] < end; n++ {
			w.judgePlaceholder(n, leaf)
		}
	case *syntax.Redirect: // a shell would take the later commands for the text of an unclosed here-document
		isHereDocument := leaf.Op == syntax.Hdoc || leaf.Op == syntax.DashHdoc
		if isHereDocument && !leaf.ClosePos.IsValid() {
			w.err, w.first = w.newParseError(syntax.ParseError{Pos: leaf.OpPos, Text: "unclosed here-document"}), -1
		}
	}
	w.stack = append(w.stack, node)
	return true
}

// judgePlaceholder finds the place of placeholder n, which is inside the leaf.
func (w *walker) judgePlaceholder(n int, leaf syntax.Node) {
	p, why := w.placeOf(n, leaf)
	w.found[n], w.seen[n] = p, true
	if why != nil && (w.err == nil || n < w.first) {
		w.err, w.first = w.newPlaceError(n, *why), n
	}
}

func (w *walker) placeOf(n int, leaf syntax.Node) (place, *reason) {
	p, up := place{}, w.stack
	switch leaf := leaf.(type) {
	case *syntax.Comment:
		return p, &inComment
	case *syntax.SglQuoted:
		if leaf.Dollar {
			return p, &inDollar
		}
		p.quotes = '\''
	case *syntax.Lit:
		parent := up[len(up)-1]
		if name, ok := parent.(*syntax.ParamExp); ok && w.extendsName(n, leaf, name) {
			up = up[:len(up)-1]
			parent, p.apart = up[len(up)-1], true
		}
		switch parent := parent.(type) {
		case *syntax.Word:
			p.apart = false // the quotes of the value keep it apart
			if why := w.checkFront(n, leaf, parent); why != nil {
				return p, why
			}
		case *syntax.DblQuoted:
			p.quotes = '"'
			p.apart = p.apart || w.followsParameter(n, parent)
			if w.isEscaped(n, leaf) {
				return p, &behindEscape
			}
		}
	}
	why := w.checkAncestors(n, &p, up, leaf)
	return p, why
}

// extendsName reports whether placeholder n directly follows the name in $NAME: the
// stand-in word has then only made the name longer.
func (w *walker) extendsName(n int, leaf *syntax.Lit, p *syntax.ParamExp) bool {
	return p.Param == leaf && p.Short && p.Index == nil && p.Dollar.IsValid() && !p.Length &&
		plainName().MatchString(w.text[p.Dollar.Offset():w.at[n]])
}

var plainName = model.Pattern(`^\$[A-Za-z_][A-Za-z0-9_]*$`)

// followsParameter reports whether a parameter without braces precedes placeholder
// n in its double quotes. Where such a parameter ends depends on the next bytes, in
// zsh also on later ones.
func (w *walker) followsParameter(n int, quoted *syntax.DblQuoted) bool {
	for _, part := range quoted.Parts {
		p, ok := part.(*syntax.ParamExp)
		if ok && p.Short && int(p.Pos().Offset()) < w.at[n] && (int(p.End().Offset()) >= w.at[n] || w.language == syntax.LangZsh) {
			return true
		}
	}
	return false
}

// checkFront says why the text before placeholder n, outside quotes, would change the value's meaning.
func (w *walker) checkFront(n int, leaf *syntax.Lit, word *syntax.Word) *reason {
	front := w.text[word.Pos().Offset():w.at[n]]
	switch {
	case w.isEscaped(n, leaf):
		return &behindEscape
	case strings.HasPrefix(front, "~") && !strings.Contains(front, "/"):
		return &behindTilde
	}
	return nil
}

// isEscaped reports whether a backslash escapes the byte at placeholder n.
func (w *walker) isEscaped(n int, leaf *syntax.Lit) bool {
	front := w.text[leaf.Pos().Offset():w.at[n]]
	return (len(front)-len(strings.TrimRight(front, `\`)))%2 == 1
}

// checkAncestors says why a node around the leaf refuses placeholder n. It goes
// from the inside out. What only a second reading would refuse is noted in the place.
func (w *walker) checkAncestors(n int, p *place, up []syntax.Node, child syntax.Node) *reason {
	sub := false     // inside a substitution whose text does not hold the value
	printed := false // a command writes the value to its output
	for _, parent := range slices.Backward(up) {
		if why := checkPart(parent, child); why != nil {
			return why
		}
		if !sub {
			if why := w.checkArgument(n, parent, child); why != nil && why.where == inText.where {
				p.reread = cmp.Or(p.reread, why)
			} else if why != nil {
				return why
			}
		}
		printed = printed || isPrinted(parent)
		if printed && w.isInput(parent, child) {
			p.reread = cmp.Or(p.reread, &inInput)
		}
		switch parent.(type) {
		case *syntax.CmdSubst, *syntax.ProcSubst:
			sub = !printed
		}
		child = parent
	}
	return nil
}

// printers are common commands that write their arguments to their output.
var printers = []string{"echo", "printf", "print", "sed", "awk", "jq", "yes"}

// isPrinted reports whether a command writes a value in this node to its output, or reads
// it from its input. Most commands take a value for the name of something.
func isPrinted(node syntax.Node) bool {
	switch p := node.(type) {
	case *syntax.CallExpr:
		return len(p.Args) > 0 && slices.Contains(printers, literalText(p.Args[0]))
	case *syntax.Redirect:
		return p.Op == syntax.WordHdoc
	}
	return false
}

// isInput reports whether a program reads the output of the child, or the child itself, as commands.
func (w *walker) isInput(parent, child syntax.Node) bool {
	switch p := parent.(type) {
	case *syntax.Stmt:
		r, ok := child.(*syntax.Redirect)
		return ok && (r.Op == syntax.WordHdoc || r.Op == syntax.RdrIn && isOutput(r.Word)) && w.readsCommands(p.Cmd)
	case *syntax.BinaryCmd:
		return child == p.X && (p.Op == syntax.Pipe || p.Op == syntax.PipeAll) && w.readsCommands(p.Y.Cmd)
	case *syntax.CallExpr: // sh <(echo VALUE)
		word, ok := child.(*syntax.Word)
		if !ok || !isOutput(word) || word == p.Args[0] {
			return false
		}
		words := append(literalTexts(p.Args[:slices.Index(p.Args, word)]), "/dev/stdin")
		return words[0] == "." || words[0] == "source" || shelltext.InputReader(words) != ""
	}
	return false
}

// isOutput reports whether a word is a file with the output of a command.
func isOutput(word *syntax.Word) bool {
	if len(word.Parts) != 1 {
		return false
	}
	_, ok := word.Parts[0].(*syntax.ProcSubst)
	return ok
}

// readsCommands reports whether a command, or one in it, reads its input as commands.
func (w *walker) readsCommands(c syntax.Command) bool {
	switch c := c.(type) {
	case nil:
		return false
	case *syntax.CallExpr:
		return shelltext.InputReader(literalTexts(c.Args)) != ""
	}
	return shelltext.InputReaderInText(w.text[c.Pos().Offset():c.End().Offset()]) != ""
}

// checkPart says why the child of a node is no place for a value; nil where it is one.
func checkPart(parent, child syntax.Node) *reason {
	if isTransparent(parent) {
		return nil
	}
	is := func(node syntax.Node) bool { return child == node }
	switch p := parent.(type) {
	case *syntax.DblQuoted:
		return reasonIf(p.Dollar, &inDollar)
	case *syntax.CmdSubst:
		return reasonIf(p.Backquotes || p.TempFile || p.ReplyVar, &inBackquotes)
	case *syntax.WordIter, *syntax.CoprocClause, *syntax.FuncDecl:
		return reasonIf(isDeclaredName(parent, child), &inName)
	case *syntax.Assign:
		return checkAssign(p, child)
	case *syntax.ArrayElem:
		return reasonIf(!is(p.Value), &inArithmetic)
	case *syntax.Redirect:
		return checkRedirect(p, child)
	case *syntax.UnaryTest:
		return reasonIf(p.Op == syntax.TsVarSet || p.Op == syntax.TsRefVar, &inName)
	case *syntax.BinaryTest:
		return reasonIf(p.Op >= syntax.TsEql && p.Op <= syntax.TsGtr, &inArithmetic)
	case *syntax.ParamExp:
		return &inParameter
	case *syntax.ExtGlob:
		return &inGlob
	}
	return &inArithmetic // every remaining node evaluates numbers
}

// isTransparent reports whether a node keeps all its parts as they are.
func isTransparent(node syntax.Node) bool {
	switch node.(type) {
	case *syntax.File, *syntax.Stmt, *syntax.IfClause, *syntax.WhileClause, *syntax.ForClause, *syntax.BinaryCmd,
		*syntax.Subshell, *syntax.Block, *syntax.CaseClause, *syntax.CaseItem, *syntax.CallExpr, *syntax.DeclClause,
		*syntax.Word, *syntax.ArrayExpr, *syntax.TestClause, *syntax.ParenTest, *syntax.ProcSubst, *syntax.TimeClause:
		return true
	}
	return false
}

// isDeclaredName reports whether a child is the name that its clause declares.
func isDeclaredName(parent, child syntax.Node) bool {
	switch p := parent.(type) {
	case *syntax.WordIter:
		return child == p.Name
	case *syntax.CoprocClause:
		return child != p.Stmt
	case *syntax.FuncDecl:
		return child != p.Body
	}
	return false
}

// checkAssign refuses everything in an assignment but the value after its =.
func checkAssign(p *syntax.Assign, child syntax.Node) *reason {
	value := !p.Naked && (p.Value != nil && child == p.Value || p.Array != nil && child == p.Array)
	return reasonIf(!value, &inName)
}

func checkRedirect(p *syntax.Redirect, child syntax.Node) *reason {
	switch p.Op {
	case syntax.Hdoc, syntax.DashHdoc:
		return &inHeredoc
	case syntax.DplIn, syntax.DplOut:
		return &behindDuplicate
	}
	return reasonIf(child != p.Word, &inName)
}

func reasonIf(is bool, why *reason) *reason {
	if is {
		return why
	}
	return nil
}

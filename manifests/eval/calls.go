package eval

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model/ccm"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// syntax returns the syntax of the texts at a frame.
func (e *Env) syntax(f Frame) value.Syntax {
	return value.Syntax{IsOurs: func(call *value.Expr) bool { return e.isOurCall(f, call) }}
}

// hasExpression reports whether a text has an expression.
func (e *Env) hasExpression(f Frame, text string) bool {
	return strings.Contains(text, "{") && (e.syntax(f).Has(text) || e.ccm && ccm.Has(text))
}

// isOurCall reports whether a call is an expression, and not the text of another language.
func (e *Env) isOurCall(f Frame, call *value.Expr) bool {
	return call.NamesOurs() && e.findForeign(f, call) == nil
}

func (e *Env) findForeign(f Frame, x *value.Expr) *value.Expr {
	return x.FindForeign(func(name string) bool { return e.vars.find(f.Scope, name) != nil }, f.Item != nil)
}

// noteCode notes the first code in a text that stays as it is, although it may be meant as an
// expression. at returns the node at an offset of the text.
func (e *Env) noteCode(f Frame, text string, at func(offset int) *yaml.Node) {
	if e.ccm || e.partial {
		return
	}
	for start := 0; ; start += len("${") {
		next := strings.Index(text[start:], "${")
		if next < 0 {
			return
		}
		if start += next; start > 0 && text[start-1] == '$' || !mayBeCode(text[start+len("${"):]) {
			continue
		}
		x := value.ScanCode(text[start:])
		if x == nil {
			continue
		}
		if reason, suggestion := e.explainText(f, x); reason != "" {
			e.sink.Note(f.Problem(f.File.Pos(at(start)), fmt.Sprintf("%s stays as it is, because %s", value.Short(x.Text), reason), suggestion))
			return
		}
	}
}

// mayBeCode reports whether the text after a ${ begins as code does, and not with a path or the
// name of a shell's variable.
func mayBeCode(text string) bool {
	end := strings.IndexAny(text, `(!"' *+.:}$[`)
	return end >= 0 && !strings.ContainsAny(text[end:end+1], ".:}$[") && text[0] != ' '
}

// explainText returns why code is no expression. It returns "" for an expression, and for code that
// is clearly that of another language.
func (e *Env) explainText(f Frame, x *value.Expr) (reason, suggestion string) {
	function, foreign := x.Function(), e.findForeign(f, x)
	isKnown := slices.Contains(value.Functions, function)
	switch {
	case !isKnown && (foreign != nil || !x.NamesOurs()):
		return "", ""
	case !isKnown && function != "":
		return fmt.Sprintf("%q is not a function", function), cmp.Or(entry.DidYouMean(spelling.Suggest(function, value.Functions)), "settle explain when lists them")
	case !isKnown:
		return "it does not begin with a path or a function", "put string(…) or int(…) around the code"
	case foreign != nil && foreign.Root == "each":
		return "there is no for_each", ""
	case foreign != nil:
		name := foreign.Path[0]
		return fmt.Sprintf("no variable %q is declared", name), cmp.Or(entry.DidYouMean(e.suggest(name, e.vars.namesIn(f.Scope))), "declare it under vars if settle is to compute this")
	case !x.NamesOurs():
		return "it names no variable, fact or item", "begin with the path: ${env.NAME | upper()}"
	}
	return "", ""
}

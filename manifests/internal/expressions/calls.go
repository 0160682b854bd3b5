package expressions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// Names describes the variables, facts and loop item that are in scope at some point of a manifest.
type Names struct {
	IsDeclared func(variable string) bool
	Suggest    func(variable string) string // returns a declared variable with a similar name, or ""
	Budget     *budget.Budget               // may be nil
	HasItem    bool
	Facts      []string // built-in and declared facts
}

func (n Names) namesOurs(x *value.Expr) bool {
	return x.NamesOurs() || slices.ContainsFunc(x.Paths, func(p *value.Expr) bool { return p.Root == "host" && slices.Contains(n.Facts, p.Path[0]) })
}

// IsOurs reports whether a ${…} function call is a settle expression, as opposed to code of another language.
func (n Names) IsOurs(call *value.Expr) bool {
	return n.namesOurs(call) && call.FindForeign(n.IsDeclared, n.HasItem) == nil && !n.needsRange(call)
}

// needsRange reports whether x uses settle values only as the end of a range, as in 1..var.n. Edition 1 does not recognize
// those.
func (n Names) needsRange(x *value.Expr) bool {
	if !strings.Contains(x.Text, "..") || !n.namesOurs(x) {
		return false
	}
	rest := value.ScanCode(strings.ReplaceAll(x.Text, "..", "."))
	return rest == nil || !n.namesOurs(rest)
}

// FindLookalike finds the first ${…} in text that looks like an expression but is left unevaluated. It returns the
// offset, or -1, and an explanation.
func FindLookalike(text string, names func() Names) (int, model.Advice) {
	for start := 0; ; start += len("${") {
		next := strings.Index(text[start:], "${")
		if next < 0 {
			return -1, model.Advice{}
		}
		if start += next; start > 0 && text[start-1] == '$' || beginsWithPath(text[start+len("${"):]) {
			continue
		}
		x := value.ScanOperands(text[start:])
		if x == nil || len(x.Paths) == 0 {
			continue
		}
		if reason, suggestion := names().explain(x); reason != "" {
			return start, model.Advice{Message: fmt.Sprintf("%s stays as it is, because %s", value.Short(x.Text), reason), Suggestion: suggestion}
		}
	}
}

// beginsWithPath reports whether the text after a ${ begins with a word and a dot.
func beginsWithPath(text string) bool {
	rest := strings.TrimLeft(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_ ")
	return strings.HasPrefix(rest, ".") && !strings.Contains(strings.TrimSpace(text[:len(text)-len(rest)]), " ")
}

// explainUndeclared explains that a path refers to an undeclared variable, or to `each` outside of a loop.
func (n Names) explainUndeclared(root string, path []string) (reason, suggestion string) {
	if root == "each" {
		return "there is no for_each", ""
	}
	return fmt.Sprintf("no variable %q is declared", path[0]), cmp.Or(entry.DidYouMean(n.Suggest(path[0])), "declare it under vars if settle is to compute this")
}

// explain returns why x is not treated as an expression. It returns "" if x is an expression, or clearly belongs to another
// language.
func (n Names) explain(x *value.Expr) (reason, suggestion string) {
	function, foreign := x.Function(), x.FindForeign(n.IsDeclared, n.HasItem)
	isKnown := slices.Contains(value.Functions, function)
	switch {
	case slices.Contains(value.LaterFunctions, function) && foreign == nil:
		path := strings.TrimSuffix(x.Paths[0].Text, "}")
		return "only edition 2 computes code that begins with " + function, fmt.Sprintf("write edition: 2, or begin with the path: %s | %s()}", path, function)
	case foreign == nil && n.needsRange(x):
		return "only edition 2 computes code whose only value ends a range", "write edition: 2"
	case !isKnown && !n.IsOurs(x):
		return "", ""
	case !isKnown && function != "":
		return fmt.Sprintf("%q is not a function", function), cmp.Or(entry.DidYouMean(spelling.Suggest(function, slices.Concat(value.Functions, value.LaterFunctions))), "settle explain when lists them")
	case !isKnown:
		return "it does not begin with a path or a function", "write edition: 2, or put string(…) or int(…) around the code"
	case foreign != nil:
		return n.explainUndeclared(foreign.Root, foreign.Path)
	case !n.namesOurs(x) && x.Paths[0].Root == "host":
		name := x.Paths[0].Path[0]
		return fmt.Sprintf("no fact is called %q", name), entry.DidYouMean(spelling.Suggest(name, n.Facts))
	case !n.namesOurs(x):
		path := strings.TrimSuffix(x.Paths[0].Text, "}")
		return "it names no variable, fact or item", fmt.Sprintf("begin with the path: %s | %s()}", path, function)
	}
	return "", ""
}

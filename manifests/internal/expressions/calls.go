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

// Names are the names that exist at a place of a manifest.
type Names struct {
	IsDeclared func(variable string) bool
	Suggest    func(variable string) string // returns a declared variable with a similar name, or ""
	Budget     *budget.Budget               // may be nil
	HasItem    bool
	Facts      []string // with those that the manifest declares
}

func (n Names) namesOurs(x *value.Expr) bool {
	return x.NamesOurs() || slices.ContainsFunc(x.Paths, func(p *value.Expr) bool { return p.Root == "host" && slices.Contains(n.Facts, p.Path[0]) })
}

// IsOurs reports whether a call is an expression, and not the text of another language.
func (n Names) IsOurs(call *value.Expr) bool {
	return n.namesOurs(call) && call.FindForeign(n.IsDeclared, n.HasItem) == nil && !n.needsRange(call)
}

// needsRange reports whether code names our values only at the end of a range. Edition 1 does not see a path there.
func (n Names) needsRange(x *value.Expr) bool {
	if !strings.Contains(x.Text, "..") || !n.namesOurs(x) {
		return false
	}
	rest := value.ScanCode(strings.ReplaceAll(x.Text, "..", "."))
	return rest == nil || !n.namesOurs(rest)
}

// FindLookalike returns the offset of the first code in a text that stays as it is, although it may be
// meant as an expression, and the reason. The offset is -1 without such code.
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

// explainUndeclared returns why a path leads to no item or variable.
func (n Names) explainUndeclared(root string, path []string) (reason, suggestion string) {
	if root == "each" {
		return "there is no for_each", ""
	}
	return fmt.Sprintf("no variable %q is declared", path[0]), cmp.Or(entry.DidYouMean(n.Suggest(path[0])), "declare it under vars if settle is to compute this")
}

// explain returns why code is no expression. It returns "" for an expression, and for code that
// is clearly that of another language.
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

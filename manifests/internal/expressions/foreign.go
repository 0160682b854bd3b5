package expressions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// doubleBraces matches {{ x }} and ${{ x }}, the expression syntax of Jinja and CI systems.
var doubleBraces = model.Pattern(`\$*\{\{-? *(?:([A-Za-z]+)\.)?([A-Za-z0-9_][A-Za-z0-9_.-]*)[^{}\n]*\}\}`)

// pipelineRoots maps expression prefixes of CI systems to their settle equivalents.
var pipelineRoots = map[string]string{"vars": "var", "inputs": "var", "matrix": "var", "parameters": "var", "variables": "var", "secrets": "env"}

// FindDoubleBraces returns the offset of the first ${{ var.x }}, or {{ x }} with a declared x, that was probably meant as
// ${var.x}, or -1. It ignores CI expressions if text is a pipeline definition, and {{ x }} if text also has ${var.x} and so
// is a template for another tool.
func (n Names) FindDoubleBraces(text string) (int, model.Advice) {
	isPipeline := strings.Contains(text, "steps:") || strings.Contains(text, "jobs:")
	for _, m := range doubleBraces().FindAllStringSubmatchIndex(text, -1) {
		written, root, name := text[m[0]:m[1]], text[max(0, m[2]):max(0, m[3])], text[m[4]:m[5]]
		ours := cmp.Or(pipelineRoots[root], root)
		suggestion := fmt.Sprintf("write ${%s.%s}, or $%s for the text itself", ours, name, written)
		isForeign := ours != root || root == "env" || !slices.Contains(value.Roots, root)
		switch {
		case !strings.HasPrefix(written, "$"):
			meant := n.expressionOf(strings.TrimPrefix(ours+"."+name, "."))
			if meant == "" || n.hasText(text, meant) {
				continue
			}
			suggestion = "write " + meant
		case root == "" || strings.HasPrefix(written, "$$") || isForeign && isPipeline:
			continue
		case !slices.Contains(value.Roots, ours):
			suggestion = fmt.Sprintf("put the value into an environment variable and write ${env.NAME}, or $%s for the text itself", written)
		}
		return m[0], model.Advice{Message: fmt.Sprintf("%q is not an expression and stays as it is", written), Suggestion: suggestion}
	}
	return -1, model.Advice{}
}

// FindShortForms finds likely typos: ${port} when var.port is declared, and ${item} in a loop. It returns the first offset
// and the intended expressions. If text also has ${var.port}, ${port} is taken to be a script's own variable.
func (n Names) FindShortForms(text string, isFileText bool) (first int, meant []string) {
	next := -len("${")
	for piece := range strings.SplitSeq(text, "${") {
		start := next // the offset of ${ before the piece
		next += len("${") + len(piece)
		name, _, isClosed := strings.Cut(piece, "}")
		if start < 0 || !isClosed || strings.ContainsAny(name, "-.") || isFileText && strings.HasSuffix(text[:start], "$") {
			continue
		}
		expression := n.expressionOf(name)
		if expression == "" || slices.Contains(meant, expression) || n.hasText(text, expression) {
			continue
		}
		if meant = append(meant, expression); len(meant) == 1 {
			first = start
		}
	}
	return first, meant
}

// hasText is strings.Contains, charged to the work budget because a long text may be searched once per expression. It
// returns true if the budget is exhausted.
func (n Names) hasText(text, part string) bool {
	return !n.Budget.Spend(budget.TextBytes, len(text)) || strings.Contains(text, part)
}

// expressionOf translates a Jinja path to a settle expression. It returns "" unless the path refers to a declared variable
// or the loop item.
func (n Names) expressionOf(path string) string {
	path = strings.TrimPrefix(path, "var.")
	name, _, _ := strings.Cut(path, ".")
	switch {
	case n.IsDeclared(name):
		return "${var." + path + "}"
	case name == "item" && n.HasItem:
		return "${each.value" + strings.TrimPrefix(path, name) + "}"
	}
	return ""
}

// FindVariable returns the first declared variable that appears in text as ${var.NAME}, or "".
func (n Names) FindVariable(text string) string {
	for {
		_, rest, ok := strings.Cut(text, "${var.")
		end := strings.IndexAny(rest, ".}[:\n")
		if !ok || end < 0 {
			return ""
		}
		if n.IsDeclared(rest[:end]) {
			return rest[:end]
		}
		text = rest
	}
}

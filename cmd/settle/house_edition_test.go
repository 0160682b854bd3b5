package main

import (
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// rulesFile has the rules of the editions, and the one comparison that serves them all.
const rulesFile = "model/edition.go"

// editionReaders may compare an edition with a named constant. They validate the key, or find the oldest
// program that reads a release.
var editionReaders = []string{
	"manifests/edition.go",
	"cmd/settle-fleet/publish.go",
	"cmd/settle-fleet/internal/packing/secrets.go",
}

var editionName = regexp.MustCompile(`[eE]dition(Of\w*)?$`)

// isEdition reports whether an expression is an edition, judged by its name.
func isEdition(x ast.Expr) bool {
	switch x := ast.Unparen(x).(type) {
	case *ast.Ident:
		return editionName.MatchString(x.Name)
	case *ast.SelectorExpr:
		return isEdition(x.Sel)
	case *ast.CallExpr:
		if slices.Contains([]string{"min", "max", "int", "cmp.Or"}, formatCode(x.Fun)) {
			return slices.ContainsFunc(x.Args, isEdition)
		}
		return isEdition(x.Fun)
	}
	return false
}

// isForbidden reports whether a comparison of an edition with an operand needs a rule in its place.
func isForbidden(operand ast.Expr, allowsNames bool) bool {
	if literal, ok := ast.Unparen(operand).(*ast.BasicLit); ok {
		return literal.Kind == token.INT && literal.Value != "0" // 0 says that the key is missing
	}
	return !allowsNames && formatCode(operand) != "nil"
}

// findEditionComparisons returns the comparisons of an edition below a node.
func findEditionComparisons(root ast.Node, allowsNames bool) (found []string) {
	operators := []token.Token{token.EQL, token.NEQ, token.LSS, token.LEQ, token.GTR, token.GEQ}
	compares := func(x, y ast.Expr) bool { return isEdition(x) && isForbidden(y, allowsNames) }
	ast.Inspect(root, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BinaryExpr:
			if slices.Contains(operators, n.Op) && (compares(n.X, n.Y) || compares(n.Y, n.X)) {
				found = append(found, formatCode(n))
			}
		case *ast.SwitchStmt:
			if isEdition(n.Tag) {
				found = append(found, "switch "+formatCode(n.Tag))
			}
		}
		return true
	})
	return found
}

func TestOnlyTheRulesCompareAnEdition(t *testing.T) {
	for _, pkg := range slices.Sorted(maps.Keys(imports(t))) {
		entries, err := os.ReadDir(filepath.Join(top, pkg))
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range entries {
			name := path.Join(pkg, entry.Name())
			if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || name == rulesFile {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(top, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for _, comparison := range findEditionComparisons(file, slices.Contains(editionReaders, name)) {
				t.Errorf("%s has %s: name the rule in %s, and call its method In", name, comparison, rulesFile)
			}
		}
	}
}

func TestComparisonsOfAnEditionAreRecognised(t *testing.T) {
	for _, c := range []struct {
		situation, code      string
		allowsNames, isFound bool
	}{
		{"a field against a number", "m.Edition >= 3", false, true},
		{"the number comes first", "2 > edition", false, true},
		{"the result of a method", "e.editionOf(f) < 2", false, true},
		{"the later of two editions", "max(a.Edition, b.Edition) < 3", false, true},
		{"a switch", "func() { switch m.Edition { case 3: } }", false, true},
		{"a constant that hides the number", "m.Edition >= third", false, true},
		{"a number where the key is validated", "edition > 3", true, true},
		{"a constant where the key is validated", "edition > newestEdition", true, false},
		{"a manifest without the key", "p.Edition != 0", false, false},
		{"a rule", "model.ExpiresLeavers.In(m.Edition) == isNew", false, false},
	} {
		x, err := parser.ParseExpr(c.code)
		if err != nil {
			t.Fatal(err)
		}
		if found := findEditionComparisons(x, c.allowsNames); (len(found) > 0) != c.isFound {
			t.Errorf("%s: found %q in %s", c.situation, found, c.code)
		}
	}
}

// formatCode does what types.ExprString does, whose package takes seconds to compile.
func formatCode(n ast.Node) string {
	var text strings.Builder
	_ = printer.Fprint(&text, token.NewFileSet(), n) // it can print each node that the parser makes
	return text.String()
}

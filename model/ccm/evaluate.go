package ccm

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/file"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/meter"
	"github.com/settle-cm/settle/model/spelling"
)

// World is everything that an expression can lead to.
type World struct {
	Budget  *budget.Budget // may be nil
	Facts   map[string]any
	Data    map[string]any
	Environ map[string]string
	// Lenient makes a missing value an empty text: so it is in data, and in the
	// hierarchy.
	Lenient bool
	NoData  bool // the manifest has no data, so that a path into it is empty
}

// Result is the value of an expression.
type Result struct {
	Value    any // nil for none; else as Expr returns it
	Warnings []model.Advice
}

const (
	// maxCode limits the length of an expression in bytes: nested brackets cost stack.
	maxCode = 4096
	// maxDepth limits how deep conditions on the items of lists may be nested. Each level
	// goes through a whole list for every item of the level above.
	maxDepth = 2
)

// refused are functions of CCM that settle does not have, with what to do instead.
var refused = map[string]string{
	"readFile": "write template: FILE, or source: FILE, in place of content", "file": "write template: FILE, or source: FILE, in place of content",
	"template": "write template: FILE in place of content", "jet": "write the text out, or make a resource for each item with for_each",
	"kvGet": "give the value by --var NAME=VALUE, and write lookup('data.NAME')", "registrations": "give the list by --var-file, and write lookup('data.NAME')",
}

// Evaluate returns the value of an expression. Its errors have type *model.AdviceError.
func (w World) Evaluate(code string) (result Result, err error) {
	defer func() {
		if p := recover(); p != nil { // the library may panic on an odd text
			err = model.NewAdvice(fmt.Sprintf("invalid expression: %v", p), "")
		}
	}()
	tree, err := parse(code, w.Budget)
	if err != nil {
		return result, reword(err)
	}
	v := visitor{world: w}
	v.visit(tree, 0)
	if v.err != nil {
		return result, v.err
	}
	lookup := func(params ...any) (any, error) { return w.lookup(&result, params) }
	env := map[string]any{"Facts": map[string]any{}, "Data": orEmpty(w.Data), "Environ": w.Environ}
	if strings.Contains(code, "Facts") {
		env["Facts"] = addFieldNames(w.Facts)
	}
	program, err := compile(code, w.Budget, expr.Env(env), expr.Function("lookup", lookup))
	if err != nil {
		return result, reword(err)
	}
	result.Warnings = append(result.Warnings, v.warnings...)
	result.Value, err = program.Run(env)
	switch {
	case err != nil && missingValue().MatchString(firstLine(err).Error()):
		return w.explainNothing(code, result)
	case err != nil:
		return result, reword(err)
	case result.Value == nil:
		return w.explainNothing(code, result)
	case w.Lenient || v.expectsMissing:
		return result, nil
	}
	for _, path := range v.compared {
		root, _ := env[path[0]].(map[string]any)
		if _, ok := follow(root, path[1:]); ok {
			continue
		}
		e, _ := w.explainMissing(append([]string{strings.ToLower(path[0])}, path[1:]...))
		result.Warnings = append(result.Warnings, model.AdviceOf(e))
	}
	return result, nil
}

// missingValue matches the library's errors about a missing value in a path or a function.
var missingValue = model.Pattern(`cannot fetch|\bnil\b`)

// parse returns the tree of code. It refuses code that is too long, by itself or for the rest of a budget.
func parse(code string, b *budget.Budget) (ast.Node, error) {
	if len(code) > maxCode {
		return nil, model.NewAdvice(fmt.Sprintf("the expression has more than %d bytes", maxCode), "compute the value outside, and give it by --var")
	}
	return meter.Parse(code, nil, b)
}

// compile returns a program that runs within a budget.
func compile(code string, b *budget.Budget, options ...expr.Option) (*meter.Program, error) {
	checked, err := expr.Compile(code, options...)
	if err != nil {
		return nil, err
	}
	return meter.New(checked, b, options...)
}

// orEmpty returns a map in place of none.
func orEmpty(m map[string]any) map[string]any {
	if m == nil {
		return map[string]any{}
	}
	return m
}

// lookup is the function of that name: the value at a path, or the default.
func (w World) lookup(result *Result, params []any) (any, error) {
	if len(params) == 0 || len(params) > 2 {
		return nil, model.NewAdvice("lookup wants a path, and maybe a default", "write lookup('data.NAME', 'DEFAULT')")
	}
	path, ok := params[0].(string)
	if !ok {
		return nil, model.NewAdvice("lookup wants a path in quotes", "write lookup('data.NAME')")
	}
	steps, err := splitPath(path)
	if err != nil {
		return nil, model.NewAdvice(err.Error(), "name the value itself, or give it by --var")
	}
	if v, ok := w.at(steps); ok {
		return v, nil
	}
	if len(params) == 2 && params[1] != nil {
		w.warnOfBuiltinFact(result, steps)
		return params[1], nil
	}
	if w.Lenient {
		w.warnOfBuiltinFact(result, steps)
		return "", nil
	}
	e, empty := w.explainMissing(steps)
	if empty {
		result.Warnings = append(result.Warnings, model.AdviceOf(e))
		return "", nil
	}
	return nil, e
}

// at returns the value at a path that begins with data, facts or environ.
func (w World) at(steps []string) (any, bool) {
	switch steps[0] {
	case "data":
		return follow(w.Data, steps[1:])
	case "facts":
		return follow(w.Facts, steps[1:])
	case "environ":
		return follow(w.Environ, steps[1:])
	}
	return nil, false
}

// explainMissing describes a path that leads to nothing. It returns true when that
// is only a warning.
func (w World) explainMissing(steps []string) (e error, empty bool) {
	path := strings.Join(steps, ".")
	name := strings.Join(steps[1:], ".")
	const fallback = "a default as in lookup('%s', 'TEXT')"
	switch steps[0] {
	case "environ":
		return model.NewAdvice(fmt.Sprintf("the environment has no %s", name), "settle does not read .env: set the variable, or write "+fmt.Sprintf(fallback, path)), false
	case "facts":
		return model.NewAdvice(fmt.Sprintf("no fact %s", path), orElse(suggest("facts.", name, w.Facts), "give it with --fact "+name+"=…")), false
	case "data":
		if w.NoData {
			return model.NewAdvice(fmt.Sprintf("%s is empty: the manifest has no data", path), "add data: with "+name), true
		}
		return model.NewAdvice(fmt.Sprintf("data has no %s", name), orElse(suggest("data.", name, w.Data), "write "+fmt.Sprintf(fallback, path))), false
	}
	return model.NewAdvice(fmt.Sprintf("lookup(%q) leads to nothing", path), "a path begins with data, facts or environ"), false
}

// orElse appends an alternative to a suggestion.
func orElse(suggestion, way string) string {
	if strings.HasSuffix(suggestion, "?") {
		return suggestion + " or " + way
	}
	return suggestion + "; or " + way
}

// suggest returns the paths in a map that are close to a missing one, else the first
// of them all.
func suggest(prefix, name string, m map[string]any) string {
	all := Paths(m)
	last := name[strings.LastIndexByte(name, '.')+1:]
	var near []string
	for _, p := range all {
		if p[strings.LastIndexByte(p, '.')+1:] == last && len(near) < 3 {
			near = append(near, prefix+p)
		}
	}
	if len(near) == 0 {
		if meant := spelling.Suggest(name, all); meant != "" {
			near = append(near, prefix+meant)
		}
	}
	if len(near) > 0 {
		return "did you mean " + strings.Join(near, " or ") + "?"
	}
	if len(all) == 0 {
		return "there are none"
	}
	const most = 12
	listed := strings.Join(all[:min(most, len(all))], ", ")
	if len(all) > most {
		listed += ", …"
	}
	return "there are " + listed
}

// pathPattern matches the paths that an expression names.
var pathPattern = model.Pattern(`\b(Data|Facts)((?:\??\.\w+)+)`)

// explainNothing returns the error for an expression whose value is nothing, or an
// empty text where that is allowed.
func (w World) explainNothing(code string, result Result) (Result, error) {
	result.Value = ""
	for _, m := range pathPattern().FindAllStringSubmatch(code, -1) {
		steps := strings.Split(strings.ToLower(m[1])+strings.ReplaceAll(m[2], "?", ""), ".")
		if _, ok := w.at(steps); ok {
			continue
		}
		if w.Lenient {
			w.warnOfBuiltinFact(&result, steps)
			continue
		}
		e, empty := w.explainMissing(steps)
		if empty {
			result.Warnings = append(result.Warnings, model.AdviceOf(e))
			return result, nil
		}
		return result, e
	}
	if w.Lenient {
		return result, nil
	}
	return result, model.NewAdvice("the expression leads to nothing", "write ?? 'TEXT' behind it for a default")
}

// visitor looks through the tree of an expression before it is compiled.
type visitor struct {
	world    World
	warnings []model.Advice
	err      error

	compared       [][]string // the paths into Facts and Data that the expression compares
	expectsMissing bool       // it has ??, ?., in or nil, so a missing value is no mistake
}

// visit reports functions that settle does not have, and conditions that are nested
// too deep. It warns of missing environment variables. The compiler knows nothing of
// the functions of CCM, so its error cannot say what to write instead of them.
func (v *visitor) visit(n ast.Node, depth int) {
	if depth > maxDepth && v.err == nil {
		v.err = model.NewAdvice("conditions on the items of lists are nested too deep", "compute the value outside, and give it by --var")
	}
	switch n := n.(type) {
	case *ast.CallNode:
		if callee, ok := n.Callee.(*ast.IdentifierNode); ok {
			v.checkFunction(callee.Value)
		}
	case *ast.BuiltinNode:
		v.checkFunction(n.Name)
	case *ast.NilNode, *ast.ChainNode:
		v.expectsMissing = true
	case *ast.BinaryNode:
		v.expectsMissing = v.expectsMissing || n.Operator == "??" || n.Operator == "in"
		if n.Operator == "==" || n.Operator == "!=" { // where nothing is a value like others
			v.addCompared(n.Left)
			v.addCompared(n.Right)
		}
	case *ast.MemberNode:
		root, isName := n.Node.(*ast.IdentifierNode)
		if key, ok := n.Property.(*ast.StringNode); ok && isName && root.Value == "Environ" {
			v.checkEnviron(key.Value)
		}
	}
	for _, child := range children(n) {
		below := depth
		if _, nested := child.(*ast.PredicateNode); nested {
			below++
		}
		v.visit(child, below)
	}
}

// checkFunction refuses a function of CCM, or of the library, that settle leaves out.
func (v *visitor) checkFunction(name string) {
	if refused[name] != "" && v.err == nil {
		v.err = model.NewAdvice(fmt.Sprintf("settle has no %s()", name), refused[name])
	}
}

// addCompared adds a path of plain names into Facts or Data.
func (v *visitor) addCompared(n ast.Node) {
	if path := n.String(); comparedPath().MatchString(path) {
		v.compared = append(v.compared, strings.Split(path, "."))
	}
}

var comparedPath = model.Pattern(`^(Data|Facts)(\.\w+)+$`)

// checkEnviron warns of a missing environment variable. It is empty, as in CCM.
func (v *visitor) checkEnviron(name string) {
	if _, ok := v.world.Environ[name]; !ok && !v.world.Lenient {
		v.warnings = append(v.warnings, model.Advice{Message: fmt.Sprintf("the environment has no %s, so the value is empty", name), Suggestion: "settle does not read .env: set the variable"})
	}
}

// children returns the nodes directly below a node. ast.Walk visits them before their
// parent, so a visitor of it cannot count the depth.
func children(n ast.Node) []ast.Node {
	switch n := n.(type) {
	case *ast.UnaryNode:
		return []ast.Node{n.Node}
	case *ast.BinaryNode:
		return []ast.Node{n.Left, n.Right}
	case *ast.ChainNode:
		return []ast.Node{n.Node}
	case *ast.MemberNode:
		return []ast.Node{n.Node, n.Property}
	case *ast.SliceNode:
		return slices.DeleteFunc([]ast.Node{n.Node, n.From, n.To}, func(n ast.Node) bool { return n == nil })
	case *ast.CallNode:
		return n.Arguments
	case *ast.BuiltinNode:
		return n.Arguments
	case *ast.PredicateNode:
		return []ast.Node{n.Node}
	case *ast.ConditionalNode:
		return []ast.Node{n.Cond, n.Exp1, n.Exp2}
	case *ast.VariableDeclaratorNode:
		return []ast.Node{n.Value, n.Expr}
	case *ast.SequenceNode:
		return n.Nodes
	case *ast.ArrayNode:
		return n.Nodes
	case *ast.MapNode:
		return n.Pairs
	case *ast.PairNode:
		return []ast.Node{n.Key, n.Value}
	}
	return nil
}

var unknownName = model.Pattern(`^unknown name (\S+)$`)

// reword turns an error of the library into one with a suggestion.
func reword(err error) error {
	if own, ok := errors.AsType[*model.AdviceError](err); ok {
		return own
	}
	if errors.Is(err, meter.ErrTooLong) {
		return model.NewAdvice("the expression would take too long", "compute the value outside, and give it by --var")
	}
	message := firstLine(err).Error()
	if found, ok := errors.AsType[*file.Error](err); ok {
		message, _, _ = strings.Cut(found.Message, "\n")
	}
	if m := unknownName().FindStringSubmatch(message); m != nil {
		suggestion := "an expression has Data, Facts, Environ and lookup(); a shell variable is $" + m[1] + ", without braces"
		if meant := spelling.Suggest(m[1], []string{"Data", "Facts", "Environ", "lookup"}); meant != "" {
			suggestion = fmt.Sprintf("did you mean %s?", meant)
		}
		return model.NewAdvice(fmt.Sprintf("unknown name %q", m[1]), suggestion)
	}
	message, _, _ = strings.Cut(message, " (unexpected token")
	if rest, ok := strings.CutPrefix(message, "unexpected token "); ok {
		message = "unexpected " + rest
		if rest == "EOF" {
			message = "the expression ends too early"
		}
	}
	return model.NewAdvice("invalid expression: "+message, "see expr-lang.org for the language; text in braces is an expression below ccm:")
}

// firstLine returns the first line of an error's text: the library draws the place
// below it.
func firstLine(err error) error {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return errors.New(line)
}

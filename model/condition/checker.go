package condition

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/types"

	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/spelling"
	"github.com/settle-cm/settle/model/value"
)

// checker walks the syntax tree of a condition. It collects the values that the
// condition uses, and finds mistakes that the library does not find or does not
// explain well: unknown names and constructs that are not allowed.
type checker struct {
	text      string
	names     Names
	vars      map[string]any // values in use, by name
	hosts     map[string]any
	inventory map[string]any // nil while it is not in use
	outputs   map[string]any // the same
	facts     factCalls      // the same
	readFact  FactReader
	jinja     jinjaCalls
	env       map[string]string
	used      []Use
	err       *Error  // the first mistake
	next      **Error // where to store the next one
	warnings  []Error
	versions  bool // it calls version
	joins     bool // it calls join
	sorts     bool // it calls sort or uniq
	extra     bool // it calls one of value.ExtraFunctions
	forValue  bool // it is the code of an expression
	compared  int  // how many comparisons surround the node
	deferred  deferred
	optional  int    // how many ?., ?? and comparisons with nil surround the node
	unset     places // where an unset environment variable is nil, not ""
}

// places are the places of nodes in the text that the library replaces by nil.
type places map[int]bool

// Visit implements ast.Visitor.
func (p places) Visit(n *ast.Node) {
	if _, ok := (*n).(*ast.MemberNode); ok && p[(*n).Location().From] {
		ast.Patch(n, &ast.NilNode{})
	}
}

func newChecker(text string, names Names) *checker {
	c := &checker{text: text, names: names, deferred: deferred{text: text}, vars: map[string]any{}, hosts: map[string]any{}, env: map[string]string{}}
	c.next = &c.err
	return c
}

func (c *checker) refuse(n ast.Node, message, suggestion string) {
	line, column := placeOf(c.text, n.Location().From)
	*c.next = &Error{Line: line, Column: column, Advice: model.Advice{Message: message, Suggestion: suggestion}}
	c.next = &(*c.next).Next
}

// visit checks a node and everything below it.
func (c *checker) visit(n ast.Node) {
	switch n := n.(type) {
	case *ast.NilNode, *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.StringNode, *ast.PointerNode:
	case *ast.IdentifierNode:
		c.refuseBare(n)
	case *ast.UnaryNode:
		c.visit(n.Node)
	case *ast.BinaryNode:
		c.visitBinary(n)
	case *ast.ChainNode:
		c.visitOptional(n.Node, true)
	case *ast.MemberNode:
		c.visitMember(n)
	case *ast.BuiltinNode:
		c.visitCall(n)
	case *ast.PredicateNode:
		c.visit(n.Node)
	case *ast.CallNode:
		if name := findJinjaName(n); name != "" {
			c.visitJinja(n, name)
		} else {
			c.refuseCall(n)
		}
	case *ast.ConditionalNode:
		c.visitAll(n.Cond, n.Exp1, n.Exp2)
	case *ast.MapNode:
		c.visitAll(n.Pairs...)
	case *ast.PairNode:
		c.visitAll(n.Key, n.Value)
	case *ast.ArrayNode:
		c.visitAll(n.Nodes...)
	default:
		c.refuse(n, "a condition can only compare values", "")
	}
}

func (c *checker) visitAll(nodes ...ast.Node) {
	for _, n := range nodes {
		c.visit(n)
	}
}

// visitBinary checks the operands of an operator.
func (c *checker) visitBinary(n *ast.BinaryNode) {
	defer c.warnOfFacts(n) // once the facts are known
	c.deferred.orders = c.deferred.orders || isOrdering(n)
	if slices.Contains([]string{"==", "!=", "in", "contains", "startsWith", "endsWith", "matches"}, n.Operator) {
		c.compared++
		defer func() { c.compared-- }()
	}
	c.visitOptional(n.Left, n.Operator == "??" || isNil(n.Right))
	c.visitOptional(n.Right, isNil(n.Left))
}

func isNil(n ast.Node) bool {
	_, ok := n.(*ast.NilNode)
	return ok
}

// visitOptional visits a node that may be nil without a mistake, if optional is set.
func (c *checker) visitOptional(n ast.Node, optional bool) {
	before := c.optional
	if optional {
		c.optional++
	}
	c.visit(n)
	c.optional = before
}

func (c *checker) visitCall(n *ast.BuiltinNode) {
	c.sorts = c.sorts || n.Name == "sort" || n.Name == "uniq"
	c.visitAll(n.Arguments...)
}

// roots are the first names of all paths.
var roots = []string{"var", "env", "host", "each", "inventory"}

// refuseBare refuses a name that is not part of a path.
func (c *checker) refuseBare(n *ast.IdentifierNode) {
	switch name := n.Value; {
	case slices.Contains(roots, name):
		c.refuse(n, fmt.Sprintf("%q alone is not a value", name), fmt.Sprintf("write %s.NAME", name))
	case slices.Contains(c.names.Vars, name):
		c.refuse(n, fmt.Sprintf("unknown name %q", name), fmt.Sprintf("did you mean var.%s?", name))
	case slices.Contains(c.names.Facts, name):
		c.refuse(n, fmt.Sprintf("unknown name %q", name), fmt.Sprintf("did you mean host.%s?", name))
	case name == "True" || name == "False":
		c.refuse(n, fmt.Sprintf("unknown name %q", name), "write "+strings.ToLower(name))
	case name == "omit":
		c.refuse(n, `unknown name "omit"`, "write nil to leave a property out")
	case strings.HasPrefix(name, "ansible_"):
		c.refuse(n, fmt.Sprintf("unknown name %q", name), `facts are under host, as in host.family == "debian"`)
	default:
		c.refuse(n, fmt.Sprintf("unknown name %q", name), fmt.Sprintf("write %q in quotes if it is a text", name))
	}
}

// foreignRoots maps other tools' names to the roots.
var foreignRoots = map[string]string{
	"vars": "var", "variables": "var", "data": "var", "values": "var", "facts": "host", "fact": "host", "ansible_facts": "host", "grains": "host", "environment": "env", "environ": "env",
}

// refuseRoot reports a path that starts with an unknown name. It suggests the words of CCM
// first, because they replace the whole path and not only its first name.
func (c *checker) refuseRoot(root *ast.IdentifierNode, path []*ast.MemberNode) {
	if suggestion := suggestFromCCM(append([]string{root.Value}, listNames(path)...)...); suggestion != "" {
		c.refuse(root, fmt.Sprintf("unknown name %q", root.Value), suggestion)
		return
	}
	meant := foreignRoots[strings.ToLower(root.Value)]
	if meant == "" {
		meant = spelling.Suggest(root.Value, roots)
	}
	if meant == "" {
		c.refuseBare(root)
		return
	}
	c.refuse(root, fmt.Sprintf("unknown name %q", root.Value), fmt.Sprintf("did you mean %q?", meant))
}

// visitMember looks up the value of a path of names.
func (c *checker) visitMember(n *ast.MemberNode) {
	root, path := splitPath(n)
	if root == nil {
		c.visitAll(n.Node, n.Property)
		return
	}
	first, ok := path[0].Property.(*ast.StringNode)
	switch {
	case root.Value == "self" && c.names.Self != nil:
	case root.Value == value.OutputRoot && c.names.Output != nil:
		c.visitOutput(path)
	case !slices.Contains(roots, root.Value):
		c.refuseRoot(root, path)
		return
	case !ok:
		c.refuse(path[0].Property, fmt.Sprintf("want a name after %s, got an expression", root.Value), fmt.Sprintf("write %s.NAME", root.Value))
		return
	case root.Value == "each" && c.names.Each == nil:
		c.refuse(root, "each is only available with for_each", "")
		return
	case root.Value == "each":
		c.checkKeys(c.names.Each, path)
	case root.Value == "env" && c.names.NoEnv != nil:
		c.lookUp(path[0], root.Value, map[string]any{}, []string{first.Value}, c.names.NoEnv)
	case root.Value == "env":
		text, isSet := c.names.Env(first.Value)
		if _, ok := c.env[first.Value]; !ok {
			c.env[first.Value] = text
			c.used = append(c.used, Use{"env." + first.Value, text})
		}
		if !isSet && c.forValue && c.compared == 0 {
			c.noteMissing(path[0], model.Advice{Message: "the environment has no " + first.Value, Suggestion: fmt.Sprintf(`write (env.%s ?? "TEXT") for a default`, first.Value)})
		}
		if !isSet && c.optional > 0 {
			if c.unset == nil {
				c.unset = places{}
			}
			c.unset[n.Location().From] = true
		}
	case root.Value == "inventory":
		c.visitInventory(path)
	case root.Value == "host":
		c.lookUp(path[0], root.Value, c.hosts, c.names.Facts, c.names.Host)
		c.checkKeys(c.hosts[first.Value], path[1:])
		c.addUse("host."+first.Value, c.hosts[first.Value], path[1:])
	default:
		c.lookUp(path[0], root.Value, c.vars, c.names.Vars, c.names.Var)
		c.checkKeys(c.vars[first.Value], path[1:])
		c.addUse("var."+first.Value, c.vars[first.Value], path[1:])
	}
	for _, m := range path[1:] {
		c.visit(m.Property)
	}
}

// splitPath returns the root and the steps of a path, nil when it does not begin
// with a name.
func splitPath(n *ast.MemberNode) (root *ast.IdentifierNode, path []*ast.MemberNode) {
	for {
		path = append(path, n)
		switch from := n.Node.(type) {
		case *ast.IdentifierNode:
			slices.Reverse(path)
			return from, path
		case *ast.MemberNode:
			n = from
		default:
			return nil, nil
		}
	}
}

// listNames returns the names of a path, "" for a step that is not a plain name.
func listNames(path []*ast.MemberNode) []string {
	list := make([]string, len(path))
	for i, step := range path {
		if name, ok := step.Property.(*ast.StringNode); ok {
			list[i] = name.Value
		}
	}
	return list
}

// lookUp adds the value of the name after a root to found.
func (c *checker) lookUp(step *ast.MemberNode, root string, found map[string]any, known []string, value func(string) (any, *Error)) {
	n := step.Property.(*ast.StringNode)
	name := n.Value
	isKnown := root == "var" && c.names.IsVar != nil && c.names.IsVar(name)
	if !isKnown && !slices.Contains(known, name) {
		suggestion := "declare it under vars"
		if root == "host" {
			suggestion = "settle knows " + strings.Join(known, ", ")
		}
		if meant := spelling.Suggest(name, known); meant != "" {
			suggestion = fmt.Sprintf("did you mean %s.%s?", root, meant)
		}
		c.refuse(n, fmt.Sprintf("%s.%s is not defined", root, name), suggestion)
		return
	}
	if found[name] != nil {
		return
	}
	switch v, err := value(name); {
	case err == nil:
		found[name] = v
	case err.NoValue:
		found[name] = nil
		c.noteMissing(step, err.Advice)
	default:
		c.refuse(n, err.Message, err.Suggestion)
	}
}

// addUse notes the value at the end of a path, as far as the path has plain names.
func (c *checker) addUse(name string, value any, path []*ast.MemberNode) {
	for _, key := range listNames(path) {
		m, _ := value.(map[string]any)
		inner, ok := m[key]
		if !ok {
			break
		}
		name, value = name+"."+key, inner
	}
	if !slices.ContainsFunc(c.used, func(u Use) bool { return u.Name == name }) {
		c.used = append(c.used, Use{name, value})
	}
}

// checkKeys notes the first missing key of a path, as far as the path has plain names.
func (c *checker) checkKeys(value any, path []*ast.MemberNode) {
	for _, step := range path {
		m, isMap := value.(map[string]any)
		key, ok := step.Property.(*ast.StringNode)
		if !isMap || !ok {
			return
		}
		if value, ok = m[key.Value]; ok && value == nil {
			c.noteMissing(step, model.Advice{Message: fmt.Sprintf("%s is null", step), Suggestion: "write ?? and a default after it, or compare it with nil"})
		}
		if ok {
			continue
		}
		suggestion := "write ?. in front of a key that may be missing"
		if meant := spelling.Suggest(key.Value, slices.Sorted(maps.Keys(m))); meant != "" {
			suggestion = "did you mean " + strconv.Quote(meant) + "?"
		}
		c.noteMissing(step, model.Advice{Message: fmt.Sprintf("%s has no key %q", step.Node, key.Value), Suggestion: suggestion})
		return
	}
}

// noteMissing makes it a mistake to evaluate a step of a path, unless the condition allows for nil there.
func (c *checker) noteMissing(step *ast.MemberNode, advice model.Advice) {
	if c.optional > 0 {
		return
	}
	if c.deferred.missing == nil {
		c.deferred.missing = map[int]*Error{}
	}
	line, column := placeOf(c.text, step.Property.Location().From)
	c.deferred.missing[step.Location().From] = &Error{Line: line, Column: column, Advice: advice, NoValue: true}
}

// refuseCall refuses a call of an unknown function.
func (c *checker) refuseCall(n *ast.CallNode) {
	callee, ok := n.Callee.(*ast.IdentifierNode)
	if ok && callee.Value == "version" && len(n.Arguments) == 1 {
		c.versions = true
		c.visitAll(n.Arguments...)
		return
	}
	if ok && callee.Value == "files" {
		c.visitFiles(n)
		return
	}
	if ok && callee.Value == "join" {
		if c.joins = true; len(n.Arguments) != 2 {
			c.refuse(n, "join takes a list and a separator", `write join(LIST, " ")`)
		}
		c.visitAll(n.Arguments...)
		return
	}
	if ok && slices.Contains(value.ExtraFunctions, callee.Value) {
		c.extra = true
		c.visitAll(n.Arguments...)
		return
	}
	if !ok {
		c.refuse(n, "a value cannot be called", "")
		return
	}
	suggestion := ""
	switch meant := spelling.Suggest(callee.Value, slices.Concat(value.Functions, value.ExtraFunctions)); {
	case slices.Contains([]string{"now", "date", "duration", "timezone"}, callee.Value):
		suggestion = "a condition has no clock, because the time of the plan is not that of the apply"
	case jinjaFilters[callee.Value] != "":
		suggestion = "write " + jinjaFilters[callee.Value]
	case callee.Value == "default":
		suggestion = "write VALUE ?? DEFAULT"
	case callee.Value == "lookup":
		suggestion = "write var.NAME for data, host.NAME for facts"
		if key, ok := first(n.Arguments).(*ast.StringNode); ok {
			suggestion = cmp.Or(suggestFromCCM(key.Value), suggestion)
			if slices.Contains([]string{"file", "template", "fileglob", "vars"}, key.Value) {
				suggestion = "write jinja.lookup"
			}
		}
	case c.names.CheckJinja != nil && c.names.CheckJinja(callee.Value) == nil:
		suggestion = "write " + value.JinjaPrefix + callee.Value
	case meant != "" && meant != callee.Value:
		suggestion = fmt.Sprintf("did you mean %q?", meant)
	}
	c.refuse(n, fmt.Sprintf("unknown function %q in a condition", callee.Value), suggestion)
}

func first(nodes []ast.Node) ast.Node {
	if len(nodes) == 0 {
		return nil
	}
	return nodes[0]
}

// listTypes returns the types of all values in use.
func (c *checker) listTypes() types.Map {
	return types.Map{"inventory": types.Any, factReader: types.Any, jinjaCaller: types.Any, value.OutputRoot: types.Any, "var": typeOf(c.vars), "host": typeOf(c.hosts), "env": types.TypeOf(c.env), "each": typeOf(c.names.Each), "self": typeOf(c.names.Self)}
}

// listValues returns all values in use, by root.
func (c *checker) listValues() map[string]any {
	return map[string]any{"inventory": c.inventory, factReader: c.readFact, jinjaCaller: c.jinja.call, value.OutputRoot: c.outputs, "var": c.vars, "host": c.hosts, "env": c.env, "each": c.names.Each, "self": c.names.Self}
}

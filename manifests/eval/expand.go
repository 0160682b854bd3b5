package eval

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/budget"
	"github.com/settle-cm/settle/model/value"
)

// expand returns a node with values in place of its expressions. Nodes without
// expressions are shared with the tree. It returns false after reporting what is
// wrong, with the valid rest of a list or a map, nil for no rest.
func (e *Env) expand(f Frame, n *yaml.Node, kind model.Kind, g *expansion) (*yaml.Node, bool) {
	switch {
	case !e.mayExpand(n):
		return n, true
	case n.Kind == yaml.ScalarNode:
		return e.expandText(f, n, kind, g)
	case n.Kind == yaml.MappingNode:
		return e.expandMap(f, n, kind, g)
	}
	return e.expandList(f, n, kind, g)
}

// omittedTag marks the node for a nil that is written out. It leaves out a property, an item or a key.
const omittedTag = "!omitted"

// mayExpand reports whether a node may contain an expression, or one of another tool. It is fast: most
// nodes of most manifests contain none.
func (e *Env) mayExpand(n *yaml.Node) bool {
	n = parse.Target(n)
	if n.Kind == yaml.ScalarNode {
		return strings.Contains(n.Value, "{") && (e.ccm || strings.Contains(n.Value, "${") || strings.Contains(n.Value, "{{"))
	}
	return slices.ContainsFunc(n.Content, e.mayExpand)
}

// kindOfItem returns the kind of the items of a value. The words of a command are
// texts: nothing splits them again.
func kindOfItem(kind model.Kind) model.Kind {
	switch kind {
	case model.CommandLine:
		return model.Text
	case model.CommandLines:
		return model.CommandLine
	}
	return kind
}

// expandList returns a copy of a list with values in place of expressions.
func (e *Env) expandList(f Frame, n *yaml.Node, kind model.Kind, g *expansion) (*yaml.Node, bool) {
	all := true
	made := make([]*yaml.Node, 0, len(n.Content))
	for _, child := range n.Content {
		child = parse.Target(child)
		if kind == model.Environment && !e.refuseVariableName(f, child) {
			all = false
			continue
		}
		expanded, ok := e.expand(f, child, kindOfItem(kind), g)
		all = all && ok
		if expanded != nil && expanded.Tag != omittedTag {
			made = append(made, expanded)
		}
	}
	return copyOf(n, made), all
}

// expandMap returns a copy of a map with values in place of expressions. Merged
// keys become keys of its own.
func (e *Env) expandMap(f Frame, n *yaml.Node, kind model.Kind, g *expansion) (*yaml.Node, bool) {
	all := true
	made := make([]*yaml.Node, 0, len(n.Content))
	for key, child := range parse.Pairs(n) {
		all = e.refuseKey(f, key) && all
		kind := kindOfItem(kind)
		if kind == model.Environment || kind == model.TextMap {
			kind = model.Text
		}
		expanded, ok := e.expand(f, child, kind, g)
		all = all && ok
		if expanded != nil && expanded.Tag != omittedTag {
			made = append(made, key, expanded)
		}
	}
	return copyOf(n, made), all
}

func copyOf(n *yaml.Node, content []*yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Line: n.Line, Column: n.Column, Content: content}
}

// refuseVariableName refuses an expression in the name of a variable, KEY=VALUE. It
// returns true when the name has no expression.
func (e *Env) refuseVariableName(f Frame, n *yaml.Node) bool {
	if n.Kind != yaml.ScalarNode || !strings.Contains(n.Value, "${") {
		return true
	}
	if key, _, _ := strings.Cut(n.Value, "="); e.hasExpression(f, key) {
		e.refuse(f, n, "an expression in the name of a variable", "write NAME= and the expression behind it")
		return false
	}
	return true
}

// expandText puts values into one scalar.
func (e *Env) expandText(f Frame, n *yaml.Node, kind model.Kind, g *expansion) (*yaml.Node, bool) {
	if !e.sink.Spend(f.File.Pos(n), budget.TextBytes, len(n.Value)) {
		return nil, false
	}
	at := func(int) *yaml.Node { return n }
	e.warnDoubleBraces(f, n.Value, at)
	e.noteCode(f, n.Value, at)
	if !isCommand(kind) { // a shell may read it
		e.warnShortForm(f, n.Value, at)
	}
	if isEscaped := isFileText(f) && strings.Contains(n.Value, "$${"); !isEscaped && !e.hasExpression(f, n.Value) {
		return n, true
	}
	parts, valid := e.parseParts(f, n)
	if !isCommand(kind) && !g.allowRaw {
		valid = e.refuseRaw(f, n, parts) && valid
	}
	values, ok := e.lookupParts(f, n, parts, &g.found) // also with a mistake in the text: there may be more
	if !ok || !valid {
		return nil, false
	}
	if len(parts) == 1 && parts[0].Expr != nil {
		fill := &shape.Fill{From: []string{parts[0].Text}, Raw: parts[0].Expr.Raw}
		text, isText := value.Text(values[0])
		switch {
		case values[0] == (value.Null{}):
			return g.addNode(n, "null", 0, omittedTag, fill), true
		case value.TypeOf(values[0]) == value.List && (kind == model.Text || kind == model.Line):
			e.refuseInText(f, n, parts[0].Expr, values[0])
			return nil, false
		case !isText || kind == model.AnyValue:
			return g.addNodes(n, values[0], kind, fill), true
		case !isCommand(kind) && !g.allowRaw: // one value is all of the text
			fill.Number = e.isNumber(f, parts[0].Expr, values[0])
			return g.addNodes(n, keepSwitch(values[0], text), kind, fill), true
		}
	}
	return g.addText(n, parts, values, kind), true
}

// keepSwitch returns a word such as yes as it is, for a property that takes a boolean, and else the text of a scalar.
func keepSwitch(v any, text string) any {
	if _, isSpelled := v.(value.Spelled); isSpelled {
		return v
	}
	return text
}

// doubleBraces matches an expression in the form of other tools.
var doubleBraces = model.Pattern(`\$*\{\{-? *(?:([A-Za-z]+)\.)?([A-Za-z0-9_][A-Za-z0-9_.-]*)[^{}\n]*\}\}`)

// pipelineRoots maps the first names in expressions of CI systems to ours.
var pipelineRoots = map[string]string{"vars": "var", "inputs": "var", "matrix": "var", "parameters": "var", "variables": "var", "secrets": "env"}

// warnDoubleBraces warns of ${{ var.x }}, and of {{ x }} where var.x is declared, which stay
// text. A text that is itself a pipeline keeps the expressions of its CI system without a
// warning, and one that has ${var.x} too is a template of another tool. at returns the node at
// an offset of the text.
func (e *Env) warnDoubleBraces(f Frame, text string, at func(offset int) *yaml.Node) {
	if e.ccm || !strings.Contains(text, "{{") || !e.admitSearch(f, at(0), text) {
		return
	}
	isPipeline := strings.Contains(text, "steps:") || strings.Contains(text, "jobs:")
	for _, m := range doubleBraces().FindAllStringSubmatchIndex(text, -1) {
		written, root, name := text[m[0]:m[1]], text[max(0, m[2]):max(0, m[3])], text[m[4]:m[5]]
		ours := cmp.Or(pipelineRoots[root], root)
		suggestion := fmt.Sprintf("write ${%s.%s}, or $%s for the text itself", ours, name, written)
		isForeign := ours != root || root == "env" || !slices.Contains(value.Roots, root)
		switch {
		case !strings.HasPrefix(written, "$"):
			meant := e.expressionOf(f, strings.TrimPrefix(ours+"."+name, "."))
			if meant == "" || e.hasText(text, meant) {
				continue
			}
			suggestion = "write " + meant
		case root == "" || strings.HasPrefix(written, "$$") || isForeign && isPipeline:
			continue
		case !slices.Contains(value.Roots, ours):
			suggestion = fmt.Sprintf("put the value into an environment variable and write ${env.NAME}, or $%s for the text itself", written)
		}
		e.sink.Warn(f.Problem(f.File.Pos(at(m[0])), fmt.Sprintf("%q is not an expression and stays as it is", written), suggestion))
		return
	}
}

// admitSearch reports whether the text at a node is still to be searched, and spends the budget
// for that. for_each gives one text to many resources.
func (e *Env) admitSearch(f Frame, n *yaml.Node, text string) bool {
	key := searched{f.File.Pos(n), f.Scope, f.Item != nil}
	if e.searched[key] {
		return false
	}
	e.searched = entry.Put(e.searched, key, true)
	const readings = 12 // a regular expression takes as long
	return e.sink.Spend(key.Pos, budget.TextBytes, readings*len(text))
}

// hasText reports whether a text contains another one. It is true without a search when the
// budget is exhausted: a long text may be searched once for each of its expressions.
func (e *Env) hasText(text, part string) bool {
	return !e.sink.Budget.Spend(budget.TextBytes, len(text)) || strings.Contains(text, part)
}

// expressionOf returns the expression for a path as Jinja has it: a declared variable, or the
// item of a loop. It returns "" for another path.
func (e *Env) expressionOf(f Frame, path string) string {
	path = strings.TrimPrefix(path, "var.")
	name, _, _ := strings.Cut(path, ".")
	switch {
	case e.vars.find(f.Scope, name) != nil:
		return "${var." + path + "}"
	case name == "item" && f.Item != nil:
		return "${each.value" + strings.TrimPrefix(path, name) + "}"
	}
	return ""
}

// warnShortForm warns of ${port} where var.port is declared, and of ${item} in a loop, because it stays as it is.
// at returns the node at an offset of the text. A text that also has ${var.port} is a
// script with a variable of the same name.
func (e *Env) warnShortForm(f Frame, text string, at func(offset int) *yaml.Node) {
	if e.ccm || !strings.Contains(text, "${") {
		return
	}
	var meant []string
	first, next := 0, -len("${")
	for piece := range strings.SplitSeq(text, "${") {
		start := next // the offset of ${ before the piece
		next += len("${") + len(piece)
		name, _, isClosed := strings.Cut(piece, "}")
		if start < 0 || !isClosed || strings.ContainsAny(name, "-.") || isFileText(f) && strings.HasSuffix(text[:start], "$") {
			continue
		}
		expression := e.expressionOf(f, name)
		if expression == "" || slices.Contains(meant, expression) || e.hasText(text, expression) {
			continue
		}
		if meant = append(meant, expression); len(meant) == 1 {
			first = start
		}
	}
	if len(meant) > 0 { // in the words of exec, which may find the same mistake
		e.sink.Warn(f.Problem(f.File.Pos(at(first)), "$ is not expanded here", "write "+strings.Join(meant, ", ")))
	}
}

// isNumber reports whether the value of an expression is a number, or a text that
// was given as a number for a variable of texts. A mode must not be either.
func (e *Env) isNumber(f Frame, x *value.Expr, v any) bool {
	if _, ok := v.(int); ok || x == nil {
		return ok
	}
	if x.Root != "var" || len(x.Path) != 1 {
		return false
	}
	variable := e.vars.find(f.Scope, x.Path[0])
	return variable != nil && variable.number
}

func isCommand(kind model.Kind) bool {
	return kind == model.CommandLine || kind == model.CommandLines
}

// expansion holds the nodes that one expansion makes of values, and what it found.
type expansion struct {
	found    Found
	nodes    shape.Fills
	allowRaw bool // raw expressions are allowed: the text may become a command
}

// addText makes one text of parts and their values. The text of a command gets a
// placeholder byte for each value: how it is quoted is up to the provider.
func (g *expansion) addText(n *yaml.Node, parts []value.Part, values []any, kind model.Kind) *yaml.Node {
	var template, text strings.Builder
	fill, placeholders := &shape.Fill{}, &model.Placeholders{}
	for i, p := range parts {
		if p.Expr == nil {
			template.WriteString(p.Text)
			text.WriteString(p.Text)
			continue
		}
		put, _ := value.Text(values[i])
		text.WriteString(put)
		template.WriteString(model.PlaceholderByte)
		fill.From = append(fill.From, p.Text)
		placeholders.Items = append(placeholders.Items, model.Placeholder{Text: put, Expr: p.Text, Raw: p.Expr.Raw})
	}
	made := text.String()
	if len(placeholders.Items) > 0 && !strings.Contains(made, model.PlaceholderByte) {
		fill.Template, fill.Placeholders = template.String(), placeholders
		placeholders.Template = fill.Template
	}
	if isCommand(kind) && fill.Placeholders != nil {
		made = fill.Template
	}
	return g.addNodes(n, made, kind, fill)
}

// isTyped reports whether values of a kind are not texts. For such a kind a text
// from the environment counts as the number or bool that it looks like.
func isTyped(kind model.Kind) bool {
	switch kind {
	case model.Bool, model.Int, model.Count, model.Codes, model.CodesOrTrue:
		return true
	}
	return false
}

// addNodes returns a value as nodes at the place of another node.
func (g *expansion) addNodes(n *yaml.Node, v any, kind model.Kind, fill *shape.Fill) *yaml.Node {
	if text, ok := value.Text(v); ok && isTyped(kind) {
		if truth, isSwitch := value.Truth(v); isSwitch && kind != model.Int && kind != model.Count {
			text = strconv.FormatBool(truth)
		}
		v = value.ParseWord(text)
		if word, ok := v.(value.Word); ok {
			v = word.Bool()
		}
	}
	switch v := value.Unspell(v).(type) {
	case value.Word:
		return g.addNodes(n, string(v), kind, fill)
	case value.Null:
		return g.addNode(n, "null", 0, "!!null", fill)
	case value.Map:
		m := g.addNode(n, "", 0, "!!map", fill)
		m.Kind = yaml.MappingNode
		for _, e := range v {
			m.Content = append(m.Content, g.addNode(n, e.Key, yaml.DoubleQuotedStyle, "!!str", fill), g.addNodes(n, e.Value, kind, fill))
		}
		return m
	case []any:
		list := g.addNode(n, "", 0, "!!seq", fill)
		list.Kind = yaml.SequenceNode
		for _, item := range v {
			list.Content = append(list.Content, g.addItem(n, item, kind, fill))
		}
		return list
	case string:
		return g.addNode(n, v, yaml.DoubleQuotedStyle, "!!str", fill)
	}
	text, _ := value.Text(v) // an int or a bool
	tag := "!!int"
	if value.TypeOf(v) == value.Bool {
		tag = "!!bool"
	}
	return g.addNode(n, text, 0, tag, fill)
}

// addItem is addNodes for an item of a list. In a list of commands the item is a
// command that consists of the value alone.
func (g *expansion) addItem(n *yaml.Node, item any, kind model.Kind, fill *shape.Fill) *yaml.Node {
	text, isText := value.Text(item)
	if kind != model.CommandLines || !isText || strings.Contains(text, model.PlaceholderByte) {
		return g.addNodes(n, item, kind, fill)
	}
	placeholders := &model.Placeholders{
		Template: model.PlaceholderByte,
		Items:    []model.Placeholder{{Text: text, Expr: fill.From[0], Raw: fill.Raw}},
	}
	return g.addNodes(n, model.PlaceholderByte, kind, &shape.Fill{From: fill.From, Template: model.PlaceholderByte, Placeholders: placeholders})
}

// addNode makes a scalar at the place of another node.
func (g *expansion) addNode(n *yaml.Node, text string, style yaml.Style, tag string, fill *shape.Fill) *yaml.Node {
	made := &yaml.Node{Kind: yaml.ScalarNode, Value: text, Style: style, Tag: tag, Line: n.Line, Column: n.Column}
	g.nodes.Add(made, fill)
	return made
}

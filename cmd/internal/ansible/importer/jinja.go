package importer

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/ansible/importer/playbook"
	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// This file has helpers that scan Jinja with regular expressions, and build Jinja expressions and YAML nodes.

var (
	output      = model.Pattern(`(?s)\{\{-?\s*(.*?)\s*-?\}\}`)
	outputName  = model.Pattern(`(?s)\{\{-?\s*([^|}]*[^|}\s]).*?\}\}`)
	tag         = model.Pattern(`(?s)\{\{.*?\}\}|\{%.*?%\}`)
	token       = model.Pattern(`"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[.|]?\s*[A-Za-z_]\w*`)
	simple      = model.Pattern(`^[A-Za-z_][\w.]*(\[[^\]\[]*\][\w.]*)*$`)
	quotedBreak = model.Pattern(`'\n'`)
	number      = model.Pattern(`^(0|-?[1-9]\d*)$`)
)

// listNamesInCode returns the identifiers in a Jinja expression that may be variables.
func listNamesInCode(code string) (names []string) {
	for _, word := range token().FindAllString(code, -1) {
		if !strings.ContainsAny(word[:1], `"'.|`) {
			names = append(names, strings.TrimSpace(word))
		}
	}
	if strings.Contains(code, "ansible_facts") { // package_facts and service_facts store their results there
		for _, name := range []string{"packages", "services"} {
			if strings.Contains(code, "."+name) || strings.Contains(code, "'"+name+"'") || strings.Contains(code, `"`+name+`"`) {
				names = append(names, "ansible_facts."+name)
			}
		}
	}
	return names
}

// listNamesInText is listNamesInCode for a template.
func listNamesInText(text string) (names []string) {
	for _, code := range tag().FindAllString(text, -1) {
		names = append(names, listNamesInCode(code)...)
	}
	return names
}

// listNames is listNamesInText for all strings in a node, which may be nil.
func listNames(n *yaml.Node) []string {
	if n == nil {
		return nil
	}
	n = parse.Target(n)
	names := listNamesInText(n.Value)
	for _, child := range n.Content {
		names = append(names, listNames(child)...)
	}
	return names
}

// wholeExpression returns the code inside the braces if text is exactly one {{ … }}.
func wholeExpression(text string) (code string, ok bool) {
	m := output().FindStringSubmatch(strings.TrimSpace(text))
	if m == nil || m[0] != strings.TrimSpace(text) {
		return "", false
	}
	return m[1], true
}

// enclose parenthesizes a Jinja expression, unless it is a plain variable reference such as a.b[0].
func enclose(code string) string {
	if simple().MatchString(code) {
		return code
	}
	return "(" + code + ")"
}

// toExpression converts a YAML node to a Jinja operand with the same value. ok is false if that is not possible, as for a
// string with a Jinja statement or comment.
func toExpression(n *yaml.Node) (code string, ok bool) {
	n = parse.Target(n)
	if n.Kind == yaml.ScalarNode {
		return scalarToExpression(n)
	}
	var parts []string
	for _, child := range clone(n).Content {
		part, ok := toExpression(child)
		if !ok {
			return "", false
		}
		parts = append(parts, part)
	}
	if n.Kind == yaml.SequenceNode {
		return "[" + strings.Join(parts, ", ") + "]", true
	}
	var pairs []string
	for pair := range slices.Chunk(parts, 2) {
		pairs = append(pairs, pair[0]+": "+pair[1])
	}
	return "{ " + strings.Join(pairs, ", ") + " }", true
}

func scalarToExpression(n *yaml.Node) (code string, ok bool) {
	truth, isSwitch := value.ParseSwitch(n.Value)
	code, isWhole := wholeExpression(n.Value)
	switch {
	case parse.IsNull(n):
		return "none", true
	case n.Style == 0 && isSwitch:
		return choose(truth, "true", "false"), true
	case n.Style == 0 && number().MatchString(n.Value):
		return n.Value, true
	case isWhole:
		return enclose(code), true
	case n.Style&yaml.TaggedStyle != 0, n.Style == 0 && n.ShortTag() != "!!str", strings.Contains(n.Value, "{%"), strings.Contains(n.Value, "{#"):
		return "", false
	}
	var parts []string
	inner := output().FindAllStringSubmatch(n.Value, -1)
	for i, text := range output().Split(n.Value, -1) {
		if strings.ContainsAny(text, "\\\n'") {
			return "", false
		}
		if text != "" || inner == nil {
			parts = append(parts, "'"+text+"'")
		}
		if i < len(inner) {
			parts = append(parts, enclose(inner[i][1]))
		}
	}
	if len(parts) > 1 {
		return "(" + strings.Join(parts, " ~ ") + ")", true
	}
	return strings.Join(parts, ""), true
}

// conjoin joins Jinja conditions with "and".
func conjoin(conditions []string) string {
	var parts []string
	for _, c := range conditions {
		if code, isWhole := wholeExpression(c); isWhole {
			c = code
		}
		if c = strings.Join(strings.Fields(c), " "); len(conditions) > 1 && slices.ContainsFunc([]string{" or ", " if "}, func(word string) bool { return strings.Contains(c, word) }) {
			c = "(" + c + ")"
		}
		parts = append(parts, c)
	}
	return strings.Join(parts, " and ")
}

// guess replaces each {{ variable }} in text with its first known value. The result is only a hint, such as whether a path
// is absolute.
func (p *Project) guess(text string) string {
	for range 5 { // variables may nest or form a cycle
		text = output().ReplaceAllStringFunc(text, func(found string) string {
			code, _ := wholeExpression(found)
			if values := p.site.Values[code]; len(values) > 0 && values[0].Node.Kind == yaml.ScalarNode {
				return playbook.TextOf(values[0].Node)
			}
			return found
		})
	}
	return text
}

func choose(holds bool, then, otherwise string) string {
	if holds {
		return then
	}
	return otherwise
}

// str returns a YAML string node.
func str(text string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
	switch {
	case strings.Contains(tag().ReplaceAllString(text, ""), "\n") && !quotedBreak().MatchString(text):
		n.Style = yaml.LiteralStyle
	case strings.Contains(text, "\n"):
		n.Style = yaml.DoubleQuotedStyle
	case strings.HasPrefix(text, "{") && !strings.ContainsAny(text, `"\`), value.MayBeTyped(text) && !strings.ContainsAny(text, ` /\`):
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// literal returns a YAML string node that Jinja will not render.
func literal(text string) *yaml.Node {
	n := str(text)
	if ansiblecfg.IsTemplate(text) {
		n.Value, n.Tag, n.Style = strings.ReplaceAll(text, "${", "$ {"), parse.UnsafeTag, n.Style|yaml.TaggedStyle // !unsafe strings must not contain ${
	}
	return n
}

// word returns an unquoted YAML scalar, for a boolean or number.
func word(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

func list(items ...*yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle, Content: items}
}

// oneOrList returns a YAML scalar for a single string, and a sequence otherwise.
func oneOrList(texts []string, style yaml.Style) *yaml.Node {
	n := &yaml.Node{Kind: yaml.SequenceNode, Style: style}
	for _, text := range texts {
		n.Content = append(n.Content, str(text))
	}
	if len(texts) == 1 {
		return n.Content[0]
	}
	return n
}

// mapOf builds a YAML mapping. For duplicate keys, the last value wins.
func mapOf(pairs []playbook.Pair, style yaml.Style) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode, Style: style}
	for i, p := range pairs {
		if !slices.ContainsFunc(pairs[i+1:], func(later playbook.Pair) bool { return later.Key == p.Key }) {
			n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: p.Key}, p.Value)
		}
	}
	return n
}

// clone returns a deep copy of n with aliases and merge keys resolved.
func clone(n *yaml.Node) *yaml.Node {
	c := *parse.Target(n)
	content := c.Content
	if c.Kind == yaml.MappingNode {
		content = parse.FlattenAsAnsible(&c)
	}
	c.Anchor, c.Content, c.FootComment = "", nil, ""
	for _, child := range content {
		c.Content = append(c.Content, clone(child))
	}
	if c.Style&yaml.FoldedStyle != 0 { // yaml.v3 does not round-trip all folded strings
		c.Style = c.Style&^yaml.FoldedStyle | str(c.Value).Style
	}
	return &c
}

// hasForeignTag reports whether n contains a YAML tag, such as !vault, that type.yaml does not allow.
func hasForeignTag(n *yaml.Node) bool {
	n = parse.Target(n)
	isKept := n.Tag == "!!str" || n.Tag == parse.UnsafeTag && n.Kind == yaml.ScalarNode && !strings.Contains(n.Value, "${")
	return n.Style&yaml.TaggedStyle != 0 && !isKept || slices.ContainsFunc(n.Content, hasForeignTag)
}

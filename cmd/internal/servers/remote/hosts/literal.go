package hosts

import (
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

func newVariable(pos model.Pos, name string, n *yaml.Node) Variable {
	key := quoted(name)
	key.Line, n.Line = pos.Line, pos.Line
	return Variable{Name: name, Pos: pos, key: key, node: n}
}

func quoted(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text, Style: yaml.DoubleQuotedStyle}
}

func word(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }

// readLiteral parses an INI value as Ansible does: as a Python literal if possible, otherwise as a string. So 80 is a
// number, but yes and true are strings.
func readLiteral(text string) *yaml.Node {
	if text == "" || !strings.ContainsAny(text[:1], "0123456789+-.'\"[({TFN") {
		return quoted(text)
	}
	r := literalReader{rest: text}
	items, hasComma := r.readItems("")
	if r.skipSpace(); r.failed || len(items) == 0 || r.rest != "" && r.rest[0] != '#' {
		return quoted(text)
	}
	if hasComma {
		return &yaml.Node{Kind: yaml.SequenceNode, Content: items}
	}
	return items[0]
}

// literalReader parses the subset of Python literals that inventories use.
type literalReader struct {
	rest   string
	failed bool
}

func (r *literalReader) skipSpace() { r.rest = strings.TrimLeft(r.rest, " \t") }

func (r *literalReader) take(mark string) bool {
	r.skipSpace()
	rest, ok := strings.CutPrefix(r.rest, mark)
	r.rest = rest
	return ok
}

// readItems reads comma-separated values up to the delimiter end. For a dict, keys and values alternate in items.
func (r *literalReader) readItems(end string) (items []*yaml.Node, hasComma bool) {
	for r.skipSpace(); !r.failed && r.rest != "" && r.rest[0] != '#' && r.rest[:1] != end; r.skipSpace() {
		items = append(items, r.read())
		if end == "}" {
			r.failed = !r.take(":") || r.failed
			items = append(items, r.read())
		}
		if !r.take(",") {
			break
		}
		hasComma = true
	}
	r.failed = !r.take(end) || r.failed
	return items, hasComma
}

var (
	pythonString = model.Pattern(`^(?:'(?:\\.|[^'\\])*'|"(?:\\.|[^"\\])*")`)
	pythonWord   = model.Pattern(`^[-+]?[\w.]+(?:[-+]\d+)?`)
	pythonInt    = model.Pattern(`^[-+]?(?:0+|[1-9](?:_?\d)*|0[xX][[:xdigit:]]+|0[oO][0-7]+|0[bB][01]+)$`)
	pythonFloat  = model.Pattern(`^[-+]?(?:(?:\d+\.\d*|\.\d+)(?:[eE][-+]?\d+)?|\d+[eE][-+]?\d+)$`)
	pythonEscape = model.Pattern(`\\(?:x[[:xdigit:]]{2}|u[[:xdigit:]]{4}|[0-7]{3}|.)`)
)

func (r *literalReader) read() *yaml.Node {
	switch {
	case r.take("["):
		items, _ := r.readItems("]")
		return &yaml.Node{Kind: yaml.SequenceNode, Content: items}
	case r.take("{"):
		items, _ := r.readItems("}")
		return &yaml.Node{Kind: yaml.MappingNode, Content: items}
	case r.take("("):
		items, hasComma := r.readItems(")")
		if len(items) == 1 && !hasComma {
			return items[0]
		}
		return &yaml.Node{Kind: yaml.SequenceNode, Content: items}
	}
	if text := pythonString().FindString(r.rest); text != "" {
		r.rest = r.rest[len(text):]
		return quoted(pythonEscape().ReplaceAllStringFunc(text[1:len(text)-1], unescape))
	}
	text := pythonWord().FindString(r.rest)
	r.rest = r.rest[len(text):]
	return r.readWord(text)
}

func unescape(escape string) string {
	if escape == `\'` || escape == `\"` {
		return escape[1:]
	}
	if c, _, _, err := strconv.UnquoteChar(escape, 0); err == nil {
		return string(c)
	}
	return escape
}

func (r *literalReader) readWord(text string) *yaml.Node {
	switch {
	case text == "None":
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Value: "null"}
	case slices.Contains([]string{"True", "False"}, text):
		return word(strings.ToLower(text))
	case pythonInt().MatchString(text):
		if n, err := strconv.ParseInt(text, 0, 64); err == nil {
			text = strconv.FormatInt(n, 10)
		}
	case pythonFloat().MatchString(text):
		f, _ := strconv.ParseFloat(text, 64) // validated by the regexp
		if text = strconv.FormatFloat(f, 'f', -1, 64); !strings.Contains(text, ".") {
			text += ".0"
		}
	default:
		r.failed = true
	}
	return word(text)
}

// hasNode reports whether test is true for n or any descendant.
func hasNode(n *yaml.Node, test func(*yaml.Node) bool) bool {
	n = parse.Target(n)
	return test(n) || slices.ContainsFunc(n.Content, func(child *yaml.Node) bool { return hasNode(child, test) })
}

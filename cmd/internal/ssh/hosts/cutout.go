package hosts

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
)

// cutOut returns a map as a YAML file of its own. A host gets nothing else of the file of hosts.
// Each value keeps its line and column, so that a problem names its true place.
func cutOut(n *yaml.Node) []byte {
	c := cutter{line: 1, column: 1}
	c.write(n)
	return []byte(c.text.String() + "\n")
}

type cutter struct {
	text         strings.Builder
	line, column int // of the next character
}

func (c *cutter) write(n *yaml.Node) {
	switch n = parse.Target(n); n.Kind {
	case yaml.MappingNode:
		c.put("{")
		for key, under := range parse.Pairs(n) {
			c.write(key)
			c.put(": ")
			c.write(under)
			c.put(",")
		}
		c.put("}")
	case yaml.SequenceNode:
		c.put("[")
		for _, item := range n.Content {
			c.write(item)
			c.put(",")
		}
		c.put("]")
	default:
		c.moveTo(n)
		c.put(quote(n))
	}
}

// moveTo goes on to the place of a node, unless that is passed.
func (c *cutter) moveTo(n *yaml.Node) {
	if n.Line > c.line {
		c.text.WriteString(strings.Repeat("\n", n.Line-c.line))
		c.line, c.column = n.Line, 1
	}
	if n.Line == c.line && n.Column > c.column {
		c.put(strings.Repeat(" ", n.Column-c.column))
	}
}

func (c *cutter) put(text string) {
	c.text.WriteString(text)
	c.column += utf8.RuneCountInString(text)
}

// quote returns a scalar as it can stand between braces. Numbers and other plain words stay
// plain, because quotes would make them strings.
func quote(n *yaml.Node) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.+-"
	switch {
	case parse.IsNull(n):
		return "null"
	case n.Style == 0 && strings.Trim(n.Value, plain) == "" && strings.Trim(n.Value, "-.") != "":
		return n.Value
	}
	return strconv.QuoteToASCII(n.Value)
}

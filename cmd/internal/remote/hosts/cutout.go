package hosts

import (
	"math"
	"slices"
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

// inline returns a value as YAML on one line.
func inline(n *yaml.Node) string {
	c := cutter{line: math.MaxInt}
	c.write(n)
	return c.text.String()
}

type cutter struct {
	text         strings.Builder
	line, column int // of the next character
}

func (c *cutter) write(n *yaml.Node) {
	if n = parse.Target(n); n.Style&yaml.TaggedStyle != 0 && n.Tag != "!!str" { // Ansible has !unsafe and !vault
		c.moveTo(n)
		c.put(n.Tag + " ")
	}
	switch n.Kind {
	case yaml.MappingNode:
		c.put("{")
		for pair := range slices.Chunk(n.Content, 2) { // with <<, because the order of merged keys is the reader's business
			c.write(pair[0])
			c.put(": ")
			c.write(pair[1])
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
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.+-:"
	isWord := strings.Trim(n.Value, plain) == "" && strings.Trim(n.Value, "-.") != "" && strings.Trim(n.Value, ":") == n.Value
	switch {
	case parse.IsNull(n):
		return "null"
	case n.Tag == "!!merge", n.Style == 0 && isWord && !strings.EqualFold(n.Value, "null"): // a .env file has no null
		return n.Value
	}
	return strconv.QuoteToASCII(n.Value)
}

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

// cutOut encodes the map n as a standalone YAML file, so that a host need not receive the whole inventory. Values keep
// their line and column, for error messages.
func cutOut(n *yaml.Node) []byte {
	c := cutter{line: 1, column: 1}
	c.write(n)
	return []byte(c.text.String() + "\n")
}

// inline encodes n as single-line YAML.
func inline(n *yaml.Node) string {
	c := cutter{line: math.MaxInt}
	c.write(n)
	return c.text.String()
}

type cutter struct {
	text         strings.Builder
	line, column int // position of the next character
}

func (c *cutter) write(n *yaml.Node) {
	if n = parse.Target(n); n.Style&yaml.TaggedStyle != 0 && n.Tag != "!!str" { // keep tags such as !unsafe and !vault
		c.moveTo(n)
		c.put(n.Tag + " ")
	}
	switch n.Kind {
	case yaml.MappingNode:
		c.put("{")
		for pair := range slices.Chunk(n.Content, 2) { // << keys are kept, since the reader decides the merge order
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

// moveTo pads the output up to the line and column of n, unless it is already past them.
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

// quote formats a scalar for flow-style YAML. Numbers and other plain scalars stay unquoted, to keep their type.
func quote(n *yaml.Node) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.+-:"
	isWord := strings.Trim(n.Value, plain) == "" && strings.Trim(n.Value, "-.") != "" && strings.Trim(n.Value, ":") == n.Value
	switch {
	case parse.IsNull(n):
		return "null"
	case n.Tag == "!!merge", n.Style == 0 && isWord && !strings.EqualFold(n.Value, "null"): // in a .env file, null is a string
		return n.Value
	}
	return strconv.QuoteToASCII(n.Value)
}

package templates

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/internal/jinja/formats"
	py "github.com/settle-cm/settle/manifests/internal/jinja/python"
	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// spelled is a string of which it is known how it was written.
type spelled struct {
	text    string
	isPlain bool // without quotes
	pos     model.Pos
}

// Origin is the file or the option in which a value is written. A variable takes the type of its
// default, so 1 in place of 0.5 is a string, and so is false in place of "". A template needs the
// type that was written.
type Origin struct {
	Pos func(*yaml.Node) model.Pos
	// Variable returns the value of a variable, as it is and spelled. It is nil where there are no expressions.
	Variable func(name string) (v, spelled any)
}

// Spell returns the value of a node, with the way in which each string in it is written.
func (o Origin) Spell(n *yaml.Node, v any) any {
	n = parse.Target(n)
	if o.Variable != nil && n.Kind == yaml.ScalarNode && value.MayHaveExpression(n.Value) {
		return o.follow(n.Value, v)
	}
	switch v := v.(type) {
	case string:
		return spelled{v, n.Style == 0, o.Pos(n)}
	case []any:
		v = slices.Clone(v)
		for i, child := range n.Content {
			v[i] = o.Spell(child, v[i])
		}
		return v
	case value.Map:
		v, i := slices.Clone(v), 0
		for _, child := range parse.Pairs(n) {
			v[i].Value = o.Spell(child, v[i].Value)
			i++
		}
		return v
	}
	return v
}

// follow is Spell for an expression. One that is only the name of a variable passes its spelling on,
// unless a declared type has converted the value.
func (o Origin) follow(text string, v any) any {
	name, ok := strings.CutPrefix(strings.TrimSuffix(text, "}"), "${var.")
	if _, isWord := v.(value.Word); !ok || !value.IsName(name) || v == nil || isWord {
		return v
	}
	if other, spelled := o.Variable(name); value.TypeOf(v) == value.String || value.TypeOf(v) == value.TypeOf(other) {
		return spelled
	}
	return v
}

// Quoted returns a string that no template reads as a word.
func Quoted(text string) any { return spelled{text: text} }

// ReadSetting returns a string from the command line or the environment as a node: a list if the
// variable is one, a word if its default is a word that Ansible reads as a number or a boolean,
// and else a string in quotes. fallback may be nil.
func ReadSetting(text string, isList bool, fallback *yaml.Node) *yaml.Node {
	if isList && strings.HasPrefix(strings.TrimSpace(text), "[") {
		if list, ok := parse.ParseList(text); ok {
			return list
		}
	}
	n := &yaml.Node{Kind: yaml.ScalarNode, Value: text, Style: yaml.DoubleQuotedStyle}
	if fallback == nil {
		return n
	}
	if d := parse.Target(fallback); d.Style == 0 && mayBeTyped(d.Value) && !py.Is[py.Str](formats.ReadWord(d.Value)) {
		n.Style = 0
	}
	return n
}

// Package valuenodes converts the results of ${…} expressions to YAML nodes, and hashes the values that are inserted into
// a manifest. Packages eval and folders call it. Start at Nodes.Add.
package valuenodes

import (
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Nodes creates YAML nodes, and records in Fills which expressions each node came from.
type Nodes struct{ Fills *shape.Fills }

// IsCommand reports whether the values of a kind are commands.
func IsCommand(kind model.Kind) bool {
	return kind == model.CommandLine || kind == model.CommandLines
}

// AddText creates a string node from literal parts and the values of expressions. In a command, each value becomes a
// placeholder byte, so that the exec provider can quote it later.
func (g Nodes) AddText(n *yaml.Node, parts []value.Part, values []any, kind model.Kind) *yaml.Node {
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
	if IsCommand(kind) && fill.Placeholders != nil {
		made = fill.Template
	}
	return g.Add(n, made, kind, fill)
}

// isTyped reports whether kind is boolean or numeric. For such a kind, a string, such as an environment variable, is parsed
// as a bool or a number.
func isTyped(kind model.Kind) bool {
	switch kind {
	case model.Bool, model.Int, model.Count, model.Codes, model.CodesOrTrue:
		return true
	}
	return false
}

// Add converts v to a YAML tree that has the source position of n.
func (g Nodes) Add(n *yaml.Node, v any, kind model.Kind, fill *shape.Fill) *yaml.Node {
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
		return g.Add(n, string(v), kind, fill)
	case value.Null:
		return g.AddScalar(n, "null", 0, "!!null", fill)
	case value.Map:
		m := g.AddScalar(n, "", 0, "!!map", fill)
		m.Kind = yaml.MappingNode
		for _, e := range v {
			m.Content = append(m.Content, g.AddScalar(n, e.Key, yaml.DoubleQuotedStyle, "!!str", fill), g.Add(n, e.Value, kind, fill))
		}
		return m
	case []any:
		list := g.AddScalar(n, "", 0, "!!seq", fill)
		list.Kind = yaml.SequenceNode
		for _, item := range v {
			list.Content = append(list.Content, g.addItem(n, item, kind, fill))
		}
		return list
	case string:
		return g.AddScalar(n, v, yaml.DoubleQuotedStyle, "!!str", fill)
	}
	text, _ := value.Text(v) // an int or a bool
	tag := "!!int"
	if value.TypeOf(v) == value.Bool {
		tag = "!!bool"
	}
	return g.AddScalar(n, text, 0, tag, fill)
}

// addItem is like Add for a list item. In a list of commands, the item becomes a command that consists of one placeholder.
func (g Nodes) addItem(n *yaml.Node, item any, kind model.Kind, fill *shape.Fill) *yaml.Node {
	text, isText := value.Text(item)
	if kind != model.CommandLines || !isText || strings.Contains(text, model.PlaceholderByte) {
		return g.Add(n, item, kind, fill)
	}
	placeholders := &model.Placeholders{
		Template: model.PlaceholderByte,
		Items:    []model.Placeholder{{Text: text, Expr: fill.From[0], Raw: fill.Raw}},
	}
	return g.Add(n, model.PlaceholderByte, kind, &shape.Fill{From: fill.From, Template: model.PlaceholderByte, Placeholders: placeholders})
}

// AddScalar creates a scalar node that has the source position of n.
func (g Nodes) AddScalar(n *yaml.Node, text string, style yaml.Style, tag string, fill *shape.Fill) *yaml.Node {
	made := &yaml.Node{Kind: yaml.ScalarNode, Value: text, Style: style, Tag: tag, Line: n.Line, Column: n.Column}
	g.Fills.Add(made, fill)
	return made
}

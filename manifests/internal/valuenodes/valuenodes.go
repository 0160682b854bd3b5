// Package valuenodes makes YAML nodes of the values that expressions insert into a manifest.
package valuenodes

import (
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/shape"
	"github.com/settle-cm/settle/model"
	"github.com/settle-cm/settle/model/value"
)

// Nodes makes nodes, and notes in Fills which expressions each node comes from.
type Nodes struct{ Fills *shape.Fills }

// IsCommand reports whether the values of a kind are commands.
func IsCommand(kind model.Kind) bool {
	return kind == model.CommandLine || kind == model.CommandLines
}

// AddText makes one text of parts and their values. The text of a command gets a
// placeholder byte for each value: how it is quoted is up to the provider.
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

// isTyped reports whether values of a kind are not texts. For such a kind a text
// from the environment counts as the number or bool that it looks like.
func isTyped(kind model.Kind) bool {
	switch kind {
	case model.Bool, model.Int, model.Count, model.Codes, model.CodesOrTrue:
		return true
	}
	return false
}

// Add returns a value as nodes at the place of another node.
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

// addItem is Add for an item of a list. In a list of commands the item is a
// command that consists of the value alone.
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

// AddScalar makes a scalar at the place of another node.
func (g Nodes) AddScalar(n *yaml.Node, text string, style yaml.Style, tag string, fill *shape.Fill) *yaml.Node {
	made := &yaml.Node{Kind: yaml.ScalarNode, Value: text, Style: style, Tag: tag, Line: n.Line, Column: n.Column}
	g.Fills.Add(made, fill)
	return made
}

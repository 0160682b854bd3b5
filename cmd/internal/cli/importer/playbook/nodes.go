package playbook

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
)

// Pairs returns the keys of a map with their values. It also takes a list of maps, as Ansible does for vars, and nil.
func Pairs(n *yaml.Node) (pairs []Pair) {
	switch {
	case n == nil:
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			pairs = append(pairs, Pairs(parse.Target(item))...)
		}
	case n.Kind == yaml.MappingNode:
		for key, under := range parse.Pairs(n) {
			pairs = append(pairs, Pair{key.Value, under})
		}
	}
	return pairs
}

// Without returns a map without some keys.
func Without(n *yaml.Node, keys ...string) *yaml.Node {
	rest := &yaml.Node{Kind: yaml.MappingNode, Line: n.Line, Column: n.Column}
	for key, under := range parse.Pairs(n) {
		if !slices.Contains(keys, key.Value) {
			rest.Content = append(rest.Content, key, under)
		}
	}
	return rest
}

// TextOf returns the text of a scalar, and "" for null, for any other node and for nil.
func TextOf(n *yaml.Node) string {
	if n == nil || n.Kind != yaml.ScalarNode || parse.IsNull(n) {
		return ""
	}
	return n.Value
}

// Texts returns the text of a scalar, or those in a list.
func Texts(n *yaml.Node) (texts []string) {
	if text := TextOf(n); text != "" {
		return []string{text}
	}
	if n != nil && n.Kind == yaml.SequenceNode {
		for _, item := range n.Content {
			texts = append(texts, Texts(parse.Target(item))...)
		}
	}
	return texts
}

// IsTemplate reports whether Ansible renders a string.
func IsTemplate(text string) bool {
	return strings.Contains(text, "{{") || strings.Contains(text, "{%") || strings.Contains(text, "{#")
}

// ReadTruth returns the boolean that Ansible reads in the argument of a module.
func ReadTruth(text string) (truth, ok bool) {
	text = strings.ToLower(text)
	truth = slices.Contains([]string{"true", "yes", "on", "1", "y", "t"}, text)
	return truth, truth || slices.Contains([]string{"false", "no", "off", "0", "n", "f"}, text)
}

// ShortName returns the name of a module without its collection, unless that collection is a stranger's.
func ShortName(module string) string {
	for _, collection := range []string{"ansible.builtin.", "ansible.legacy.", "ansible.posix.", "community.general.", "community.postgresql.", "community.mysql."} {
		if short, ok := strings.CutPrefix(module, collection); ok {
			return short[strings.LastIndexByte(short, '.')+1:]
		}
	}
	return module
}

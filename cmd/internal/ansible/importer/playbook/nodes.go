package playbook

import (
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/cmd/internal/servers/remote/ansiblecfg"
	"github.com/settle-cm/settle/manifests/parse"
)

// Pairs returns the entries of a YAML mapping. n may also be nil, or a list of mappings, as Ansible allows for `vars`.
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

// Without returns a copy of the mapping n without the given keys.
func Without(n *yaml.Node, keys ...string) *yaml.Node {
	rest := &yaml.Node{Kind: yaml.MappingNode, Line: n.Line, Column: n.Column}
	for key, under := range parse.Pairs(n) {
		if !slices.Contains(keys, key.Value) {
			rest.Content = append(rest.Content, key, under)
		}
	}
	return rest
}

// TextOf returns the value of a non-null YAML scalar, and "" otherwise. n may be nil.
func TextOf(n *yaml.Node) string {
	if n == nil || n.Kind != yaml.ScalarNode || parse.IsNull(n) {
		return ""
	}
	return n.Value
}

// Texts returns a scalar, or all scalars in a list, as strings.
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

// ReadTruth parses a boolean as Ansible modules do.
func ReadTruth(text string) (truth, ok bool) {
	text = strings.ToLower(text)
	truth = ansiblecfg.IsTrue(text)
	return truth, truth || slices.Contains([]string{"false", "no", "off", "0", "n", "f"}, text)
}

// ShortName strips a well-known collection prefix, such as "ansible.builtin.", from a module name.
func ShortName(module string) string {
	for _, collection := range []string{"ansible.builtin.", "ansible.legacy.", "ansible.posix.", "community.general.", "community.postgresql.", "community.mysql."} {
		if short, ok := strings.CutPrefix(module, collection); ok {
			return short[strings.LastIndexByte(short, '.')+1:]
		}
	}
	return module
}

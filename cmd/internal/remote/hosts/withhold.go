package hosts

import (
	"errors"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
)

// Filter reports whether a host gets a text in the value of a variable.
type Filter func(text string) bool

// Withhold returns a decrypted file of values without its comments, and with the values of only some variables.
// The others keep their names, so that the host reports the same mistakes, and reading one of them is an error.
// The entries of maps whose keys are foreign, and the texts that a filter refuses, get the text outside.Withheld.
func Withhold(text []byte, kept map[string]Filter, isForeign func(key string) bool) ([]byte, error) {
	variables, err := ListVariables("", text)
	if err != nil { // it may quote a secret
		return nil, errors.New("the decrypted text is not a valid map of values")
	}
	m := &yaml.Node{Kind: yaml.MappingNode}
	for _, v := range variables {
		n := v.node
		if kept[v.Name] != nil {
			n = withholdEntries(n, kept[v.Name], isForeign)
		} else if !parse.IsNull(n) {
			n = &yaml.Node{Kind: yaml.ScalarNode, Tag: parse.VaultTag, Style: yaml.TaggedStyle, Value: outside.Withheld}
		}
		m.Content = append(m.Content, v.key, n)
	}
	return cutOut(m), nil
}

// withholdEntries returns a copy, because aliases share their node.
func withholdEntries(n *yaml.Node, gets Filter, isForeign func(key string) bool) *yaml.Node {
	withheld := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Style: yaml.DoubleQuotedStyle, Value: outside.Withheld}
	own := *parse.Target(n)
	if own.Kind == yaml.ScalarNode && !parse.IsNull(&own) && !gets(own.Value) {
		return withheld
	}
	own.Content = slices.Clone(own.Content)
	for i, child := range own.Content {
		switch {
		case own.Kind == yaml.MappingNode && i%2 == 0:
		case own.Kind == yaml.MappingNode && isForeign(own.Content[i-1].Value):
			own.Content[i] = withheld
		default:
			own.Content[i] = withholdEntries(child, gets, isForeign)
		}
	}
	return &own
}

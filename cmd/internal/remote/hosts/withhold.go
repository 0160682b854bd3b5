package hosts

import (
	"errors"
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/outside"
	"github.com/settle-cm/settle/manifests/parse"
)

// Filter reports whether a string in a variable's value may be sent to a host.
type Filter func(text string) bool

// Withhold strips comments and unneeded secrets from a decrypted variable file before it is sent to a host.
//
// Variables that are not in kept keep only their names, so that the host reports the same validation errors; reading one is
// an error. In kept variables, outside.Withheld replaces strings that the Filter rejects, and map values whose key matches
// isForeign.
func Withhold(text []byte, kept map[string]Filter, isForeign func(key string) bool) ([]byte, error) {
	variables, err := ListVariables("", text)
	if err != nil { // err may quote a secret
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

// withholdEntries returns a copy of n with rejected values replaced by a placeholder. It copies because YAML aliases share
// nodes.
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

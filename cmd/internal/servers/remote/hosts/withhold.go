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
// an error. In kept variables, outside.Withheld replaces strings that the Filter rejects, and map values whose path matches
// isWithheld. A path is the variable's name, followed by map keys.
func Withhold(text []byte, kept map[string]Filter, isWithheld func(path []string) bool) ([]byte, error) {
	variables, err := ListVariables("", text)
	if err != nil { // err may quote a secret
		return nil, errors.New("the decrypted text is not a valid map of values")
	}
	m := &yaml.Node{Kind: yaml.MappingNode}
	for _, v := range variables {
		n := v.node
		if kept[v.Name] != nil {
			n = withholdEntries(n, []string{v.Name}, kept[v.Name], isWithheld)
		} else if !parse.IsNull(n) {
			n = &yaml.Node{Kind: yaml.ScalarNode, Tag: parse.VaultTag, Style: yaml.TaggedStyle, Value: outside.Withheld}
		}
		m.Content = append(m.Content, v.key, n)
	}
	return cutOut(m), nil
}

// withholdEntries returns a copy of n with rejected values replaced by a placeholder. It copies because YAML aliases share
// nodes.
func withholdEntries(n *yaml.Node, path []string, gets Filter, isWithheld func(path []string) bool) *yaml.Node {
	withheld := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Style: yaml.DoubleQuotedStyle, Value: outside.Withheld}
	own := *parse.Target(n)
	if own.Kind == yaml.ScalarNode && !parse.IsNull(&own) && !gets(own.Value) {
		return withheld
	}
	own.Content = slices.Clone(own.Content)
	for i, child := range own.Content {
		switch below := extendPath(path, &own, i); {
		case below == nil:
		case isWithheld(below):
			own.Content[i] = withheld
		default:
			own.Content[i] = withholdEntries(child, below, gets, isWithheld)
		}
	}
	return &own
}

// extendPath returns the path of n.Content[i], or nil if that node is a map key. The items of a list have the list's path.
func extendPath(path []string, n *yaml.Node, i int) []string {
	switch {
	case n.Kind != yaml.MappingNode:
		return path
	case i%2 == 0:
		return nil
	case n.Content[i-1].Value == "<<": // a merged map adds its keys to n
		return path
	}
	return append(slices.Clip(path), n.Content[i-1].Value)
}

// ListLeaves returns the paths, as in Withhold, of the scalars inside the maps of a variable file. It returns nil if the
// file is invalid.
func ListLeaves(text []byte) (paths [][]string) {
	var visit func(n *yaml.Node, path []string)
	visit = func(n *yaml.Node, path []string) {
		if n = parse.Target(n); len(n.Content) == 0 && len(path) > 1 {
			paths = append(paths, path)
		}
		for i, child := range n.Content {
			if below := extendPath(path, n, i); below != nil {
				visit(child, below)
			}
		}
	}
	variables, _ := ListVariables("", text) // Withhold reports the error
	for _, v := range variables {
		visit(v.node, []string{v.Name})
	}
	return paths
}

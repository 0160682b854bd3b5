package parse

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"
)

// UnsafeTag marks a value whose braces are meant as text.
const UnsafeTag = "!unsafe"

// VaultTag marks a value that ansible-vault has encrypted.
const VaultTag = "!vault"

// isKeptText reports whether a node is a string with UnsafeTag. The tag does not stop ${…}, so such a text cannot have it.
func isKeptText(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Tag == UnsafeTag && !strings.Contains(n.Value, "${")
}

// dropRepeatedKeys gives a key that a map has several times its last value, as Ansible does.
func dropRepeatedKeys(n *yaml.Node) {
	first := map[string]int{}
	kept := n.Content[:0]
	for pair := range slices.Chunk(n.Content, 2) {
		key := pair[0]
		if at, isRepeated := first[key.Value]; isRepeated && key.Kind == yaml.ScalarNode && !isMerge(key) && !hasAnchor(kept[at+1]) && !hasAlias(pair[1]) {
			kept[at+1] = pair[1]
			continue
		}
		first[key.Value] = len(kept)
		kept = append(kept, pair...)
	}
	n.Content = kept
}

func hasAnchor(n *yaml.Node) bool { return n.Anchor != "" || slices.ContainsFunc(n.Content, hasAnchor) }

// RankMerged returns the keys that << merges into a map, with negative numbers in the order that Ansible gives
// them: before the map's own keys, and those of the last merged map first. It returns nil for a map without <<.
func RankMerged(n *yaml.Node) map[string]int {
	var order []string
	for i := 0; i < len(n.Content); i += 2 {
		if !isMerge(n.Content[i]) {
			continue
		}
		sources := []*yaml.Node{n.Content[i+1]}
		if list := Target(sources[0]); list.Kind == yaml.SequenceNode {
			sources = list.Content
		}
		for _, source := range slices.Backward(sources) {
			for pair := range slices.Chunk(FlattenAsAnsible(Target(source)), 2) {
				order = append(order, Target(pair[0]).Value)
			}
		}
	}
	if order == nil {
		return nil
	}
	ranks := map[string]int{}
	for i, key := range slices.Backward(order) {
		ranks[key] = i - len(order)
	}
	return ranks
}

// FlattenAsAnsible is Flatten in the order of Ansible.
func FlattenAsAnsible(n *yaml.Node) []*yaml.Node {
	list := Flatten(n)
	if list == nil {
		return nil
	}
	ranks := RankMerged(n)
	if ranks == nil {
		return list
	}
	return slices.Concat(slices.SortedStableFunc(slices.Chunk(list, 2), func(a, b []*yaml.Node) int {
		return ranks[Target(a[0]).Value] - ranks[Target(b[0]).Value]
	})...)
}

// Show returns the path for messages of a relative path that the file names.
func (f *File) Show(path string) string {
	return filepath.Join(cmp.Or(f.Base, filepath.Dir(f.Path)), path)
}

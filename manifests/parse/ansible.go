package parse

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"
)

// UnsafeTag is Ansible's YAML tag for a value that Jinja must not render.
const UnsafeTag = "!unsafe"

// VaultTag marks a value that ansible-vault has encrypted.
const VaultTag = "!vault"

// isKeptText reports whether n is a valid !unsafe string. The tag does not disable ${…}, so a string with "${" is not
// accepted.
func isKeptText(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Tag == UnsafeTag && !strings.Contains(n.Value, "${")
}

// dropRepeatedKeys removes duplicate keys from a map. The last value wins, as in Ansible.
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

// RankMerged returns a sort rank for each key that << merges into a map, or nil if there is no <<. The ranks give Ansible's
// key order: they are negative, so merged keys precede the map's own, and the last merged map comes first.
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

// FlattenAsAnsible is like Flatten, but returns the keys in Ansible's order.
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

// Show resolves a relative path that appears in f, for display in messages.
func (f *File) Show(path string) string {
	return filepath.Join(cmp.Or(f.Base, filepath.Dir(f.Path)), path)
}

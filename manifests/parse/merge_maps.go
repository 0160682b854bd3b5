package parse

import (
	"slices"

	"gopkg.in/yaml.v3"
)

// MergeMaps recursively merges the map over into the map below, like Ansible's hash_behaviour = merge. It returns over
// unless both are maps. below may be nil or come from another file.
func MergeMaps(below, over *yaml.Node) *yaml.Node {
	if below == nil || Target(below).Kind != yaml.MappingNode || Target(over).Kind != yaml.MappingNode {
		return over
	}
	merged := *Target(over)
	merged.Content = nil
	at := map[string]int{}
	for pair := range slices.Chunk(FlattenAsAnsible(Target(below)), 2) {
		at[Target(pair[0]).Value] = len(merged.Content) + 1
		merged.Content = append(merged.Content, moveTo(pair[0], over), moveTo(pair[1], over))
	}
	for pair := range slices.Chunk(FlattenAsAnsible(Target(over)), 2) {
		if i := at[Target(pair[0]).Value]; i > 0 {
			merged.Content[i] = MergeMaps(merged.Content[i], pair[1])
		} else {
			merged.Content = append(merged.Content, pair...)
		}
	}
	return &merged
}

// moveTo returns a deep copy of n with the line and column of place, so that errors do not cite line numbers from another
// file.
func moveTo(n, place *yaml.Node) *yaml.Node {
	moved := *Target(n)
	moved.Line, moved.Column, moved.Content = place.Line, place.Column, slices.Clone(moved.Content)
	for i, child := range moved.Content {
		moved.Content[i] = moveTo(child, place)
	}
	return &moved
}

package parse

import (
	"slices"

	"gopkg.in/yaml.v3"
)

// MergeMaps returns a value with the keys of the one below it, as hash_behaviour = merge does in Ansible.
// It returns over itself unless both are maps. below may be nil, and may be of another file.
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

// moveTo returns a copy of a node at the place of another, so that a problem names no line of the wrong file.
func moveTo(n, place *yaml.Node) *yaml.Node {
	moved := *Target(n)
	moved.Line, moved.Column, moved.Content = place.Line, place.Column, slices.Clone(moved.Content)
	for i, child := range moved.Content {
		moved.Content[i] = moveTo(child, place)
	}
	return &moved
}

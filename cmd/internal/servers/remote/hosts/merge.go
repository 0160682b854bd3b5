package hosts

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
)

// findParts returns the definitions of a variable that form its value: the winning one, followed by any that
// hash_behaviour=merge merges into it.
func (h *Host) findParts(name string) (parts []*Variable) {
	if h.MergedBy == "" {
		if v, _ := h.find(name); v != nil {
			parts = append(parts, v)
		}
		return parts
	}
	for _, l := range slices.Backward(h.Layers) {
		variables := l.Variables()
		for i := range slices.Backward(variables) {
			if v := &variables[i]; v.Name == name {
				parts = append(parts, v)
				if v.node.Kind != yaml.MappingNode || !l.IsAnsible { // merging stops here, which also hides a role's default
					return parts
				}
			}
		}
	}
	return parts
}

// findMerged is like find but applies hash_behaviour=merge.
func (h *Host) findMerged(name string) (*Variable, *Layer) {
	v, layer := h.find(name)
	if v == nil {
		return nil, nil
	}
	merged := Variable{Name: name, Pos: v.Pos, key: v.key}
	for _, part := range slices.Backward(h.findParts(name)) {
		merged.node, merged.isSecret = parse.MergeMaps(merged.node, part.node), merged.isSecret || part.isSecret
	}
	return &merged, layer
}

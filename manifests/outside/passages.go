package outside

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/parse"
	"github.com/settle-cm/settle/model"
)

// Progress describes how far a load has evaluated a manifest. The controller compares the Progress of two loads to find
// out whether a host reads a map entry.
type Progress struct {
	// Digest covers the evaluated properties of the keys, and of the enabled resources, facts and checks. Unlike
	// Manifest.Hash, it omits values that are only passed on, such as the list of a loop or the variables of a role.
	Digest   model.Digest
	Passages []Passage
}

// Passage is a YAML scalar or a template file.
type Passage struct {
	model.Pos // Line is 0 for a template
	Text      string
	Keys      []string // the map keys that lead to a scalar
	IsItem    bool     // the scalar is an item of a list
	IsJinja   bool     // the scalar is in an Ansible file
	State     PassageState

	// Values has a digest of the results of each ${…} expression that the load has tried to evaluate, by the expression's
	// text. The digest is zero if a result is unknown.
	Values map[string]model.Digest
}

// PassageState tells whether Progress.Digest covers a passage.
type PassageState int

// The values of PassageState.
const (
	Indirect    PassageState = iota // it is not a property of a resource, but for example the value of a variable
	Finished                        // it is a property that is evaluated completely, or whose resource is disabled
	Conditional                     // like Finished, but a declared fact decides whether its resource is enabled
	Pending                         // it is a property or a template that needs an unknown value
	Undecided                       // it is both Conditional and Pending
)

// ListPassages returns the scalars of a file, with the state Indirect.
func ListPassages(f *parse.File) (list []Passage) {
	var visit func(n *yaml.Node, at Passage)
	visit = func(n *yaml.Node, at Passage) {
		switch n = parse.Target(n); n.Kind {
		case yaml.ScalarNode:
			at.Pos, at.Text = f.Pos(n), n.Value
			list = append(list, at)
		case yaml.MappingNode:
			for key, under := range parse.Pairs(n) {
				below := Passage{Keys: append(slices.Clip(at.Keys), key.Value), IsJinja: at.IsJinja}
				if visit(under, below); slices.Contains([]byte(key.Value), '{') { // a resource's name may have an expression
					visit(key, below)
				}
			}
		default:
			at.IsItem = true
			for _, item := range n.Content {
				visit(item, at)
			}
		}
	}
	if f != nil && f.Root != nil {
		visit(f.Root, Passage{IsJinja: f.IsJinja || f.IsAnsible})
	}
	return list
}

package eval

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/ansible/rolevars"
	"github.com/settle-cm/settle/manifests/parse"
)

// ansibleMap returns the variable's value if it is a map in an Ansible file, or else nil. v may be nil.
func (v *variable) ansibleMap() (f *parse.File, n *yaml.Node) {
	switch {
	case v == nil:
	case v.given.value != nil:
		f, n = v.givenIn, v.node
	case v.role != nil && len(v.overrides) == 0:
		f, n = v.role.file, v.fallback
	}
	if f == nil || !f.IsAnsible || n == nil || parse.Target(n).Kind != yaml.MappingNode {
		return nil, nil
	}
	return f, n
}

// mergeOver returns n, the new value for v. With Ansible's hash_behaviour = merge, n is merged into v's previous map.
func (e *Env) mergeOver(v *variable, n *yaml.Node) *yaml.Node {
	if !e.mergesMaps {
		return n
	}
	_, below := v.ansibleMap()
	return parse.MergeMaps(below, n)
}

// replaceOrMerge returns the new value for v from file f. The previous value is recorded as overridden only if it is not
// merged, because a merged map still needs its encrypted parts.
func (e *Env) replaceOrMerge(v *variable, f *parse.File, n *yaml.Node) *yaml.Node {
	if merged := e.mergeOver(v, n); f.IsAnsible && merged != n {
		return merged
	}
	e.noteReplacing(v)
	return n
}

// mergeInPlay implements hash_behaviour = merge for a role: it merges the map winner over the lower-precedence maps of the
// same name. It returns nil if there is nothing to merge.
func (e *Env) mergeInPlay(r *role, winner, ofManifest *variable) *variable {
	file, own := winner.ansibleMap()
	if !e.mergesMaps || own == nil {
		return nil
	}
	if known := r.merged[winner]; known != nil {
		return known
	}
	merged := &variable{name: winner.name, pos: file.Pos(own), file: file}
	all := slices.Concat(r.List(rolevars.Default, winner.name), []*variable{ofManifest}, r.List(rolevars.Vars, winner.name), r.List(rolevars.Included, winner.name))
	var n *yaml.Node
	for all[len(all)-1] != winner { // a command-line value beats the role values listed after it
		all = all[:len(all)-1]
	}
	for _, v := range all {
		if _, over := v.ansibleMap(); over != nil {
			n, merged.secret = parse.MergeMaps(n, over), merged.secret || v.secret
		} else if v != nil {
			n = nil
		}
	}
	if n == own {
		return nil
	}
	merged.setRoleDefault(file, nil, n)
	r.merged = entry.Put(r.merged, winner, merged)
	return merged
}

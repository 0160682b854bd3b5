package eval

import (
	"slices"

	"gopkg.in/yaml.v3"

	"github.com/settle-cm/settle/manifests/entry"
	"github.com/settle-cm/settle/manifests/internal/rolevars"
	"github.com/settle-cm/settle/manifests/parse"
)

// ansibleMap returns the value of a variable if that is a map in a file of Ansible, else nil. v may be nil.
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

// mergeOver returns a variable's next value from a file of Ansible. With hash_behaviour = merge it keeps the keys of the former.
func (e *Env) mergeOver(v *variable, n *yaml.Node) *yaml.Node {
	if !e.mergesMaps {
		return n
	}
	_, below := v.ansibleMap()
	return parse.MergeMaps(below, n)
}

// replaceOrMerge returns the value that a file gives a variable. A merged value still needs what is encrypted in the former one.
func (e *Env) replaceOrMerge(v *variable, f *parse.File, n *yaml.Node) *yaml.Node {
	if merged := e.mergeOver(v, n); f.IsAnsible && merged != n {
		return merged
	}
	e.noteReplacing(v)
	return n
}

// mergeInPlay returns the value that wins for a role, with the keys of the maps below it. It returns nil if there is nothing to merge.
func (e *Env) mergeInPlay(r *role, winner, ofManifest *variable) *variable {
	file, own := winner.ansibleMap()
	if !e.mergesMaps || own == nil {
		return nil
	}
	if known := r.merged[winner]; known != nil {
		return known
	}
	merged := &variable{declaration: declaration{name: winner.name, pos: file.Pos(own), file: file}}
	all := slices.Concat(r.List(rolevars.Default, winner.name), []*variable{ofManifest}, r.List(rolevars.Vars, winner.name), r.List(rolevars.Included, winner.name))
	var n *yaml.Node
	for all[len(all)-1] != winner { // a value from the command line wins over the ranks above its place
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
